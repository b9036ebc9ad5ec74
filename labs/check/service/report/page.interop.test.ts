import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { lowContrast } from '@mqlab/reports/test/low-contrast.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ServiceResult } from '../result.ts';
import { reportFiles } from './report.ts';
import { HOSTILE, resultWith } from './test/results.ts';

describe.skipIf(chromiumPath === undefined)('check.html in Chromium', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser?.close());

  async function open(result: ServiceResult) {
    const page = patient(await browser.newPage({ viewport: { width: 390, height: 844 } }));
    await page.setContent(reportFiles(result, 'check').get('check.html')!);
    return page;
  }

  test.for(['fail', 'pass', 'inconclusive'] as const)(
    '%s fits each width, is legible in light and dark, and shows markup as text',
    async (verdict) => {
      const page = await open(resultWith(verdict, HOSTILE));
      await page.evaluate("document.querySelectorAll('details').forEach((each) => { each.open = true; })");
      expect(await page.locator('h1').textContent()).toContain(HOSTILE);
      expect(await page.locator('script, img, a').count()).toBe(0);
      for (const width of [390, 720, 1280]) {
        await page.setViewportSize({ width, height: 844 });
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      }
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await page.evaluate(lowContrast)).toEqual([]);
      }
    },
  );

  test("a phone's first screen has the fix and the gaps, and passed and untried faults are folded", async () => {
    const page = await open(resultWith('fail', 'balance'));
    const { y, height } = (await page.getByText('This is shard 1/4').boundingBox())!;
    expect(y + height).toBeLessThan(844);
    expect((await page.getByText('Fix', { exact: true }).first().boundingBox())!.y).toBeLessThan(y);
    const visible = () => page.locator('td code:visible').allTextContents();
    expect(await visible()).toEqual(['fail', 'warning', 'accepted']);
    await page.getByText('Not tried: 1 fault').click();
    expect((await visible()).at(-1)).toBe('untried');
  });
});
