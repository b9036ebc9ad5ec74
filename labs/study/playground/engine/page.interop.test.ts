/** Tests the live story player and a report's controls in a page that is opened from a file, without a network. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { englishText } from '@mqlab/reports/test/english-text.ts';
import { microRun } from '@mqlab/reports/test/fixture.ts';
import { withoutShadowSearch } from '@mqlab/reports/test/light-dom.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeReports } from '../../../cli/write-reports.ts';
import { measurePoint } from '../../../kit/experiment/measure-point.ts';
import { loadLab } from '../../../kit/registry.ts';
import { readingText } from '../../../kit/sweep/reading-text.ts';

describe.skipIf(chromiumPath === undefined)('the failure walkthrough in the study guide', () => {
  const problems: string[] = [];
  const outDir = mkdtempSync(join(tmpdir(), 'mqlab-played-'));
  let browser: Browser;

  beforeAll(async () => {
    // A benchmark run must also write the complete study guide.
    [browser] = await Promise.all([launchChromium(), writeReports(outDir, { runs: [microRun] })]);
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(outDir, { recursive: true, force: true });
  });

  async function open(part: string): Promise<{ readonly page: Page; readonly story: Locator }> {
    const page = withoutShadowSearch(patient(await browser.newPage({ locale: 'en-US' })));
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(String(error)));
    page.on('request', (request) => {
      if (!/^(file|blob|data):/.test(request.url())) problems.push(request.url());
    });
    await page.goto(`${pathToFileURL(join(outDir, 'index.html')).href}#${part}`);
    return { page, story: page.locator(`[id="${part}"] .story`).first() };
  }

  test('steps through a consumer crash in the simulator, and shows another outcome for another strategy or crash point', async () => {
    const { page, story } = await open('consume-once');
    expect(page.workers()).toEqual([]);
    expect(await page.locator('#bench-micro').count()).toBe(1);
    const [currentStep, outcome, scene] = ['.current', 'figcaption', '.story-scene'].map((part) =>
      story.locator(part),
    ) as [Locator, Locator, Locator];
    const steps = await story.locator('li').count();
    await story.getByRole('button', { name: 'Step' }).first().click();
    await scene.waitFor();
    expect(page.workers()).toHaveLength(1);
    for (let step = 1; step < steps; step++) await page.keyboard.press('ArrowRight');
    expect(await currentStep.textContent()).toContain('commits the offset');
    expect(await scene.locator('[data-state=down]').count()).toBe(0);
    await story.getByRole('button', { name: 'Decisive step' }).click();
    expect(await currentStep.textContent()).toContain('The consumer crashes');
    expect(await scene.locator('[data-state=down]').textContent()).toContain('the consumer');
    await story.getByRole('button', { name: 'Show all' }).click();
    expect(await currentStep.textContent()).toBe('✘ Order 17 was never paid.');

    await story.getByRole('button', { name: 'Change one thing' }).click();
    await story.getByLabel('Id and work in one transaction').check();
    await outcome.getByText('Order 17 was paid once.').waitFor();
    await story.getByLabel('Record the payment, then write the id to Redis').check();
    await outcome.getByText('Order 17 was paid twice.').waitFor();
    await story.getByLabel('After “The consumer reads order 17”').check();
    await outcome.getByText('Order 17 was paid once.').waitFor();
    expect(problems).toEqual([]);
    await page.close();
  });

  test.each([
    { question: 'order', lab: 'ordering', language: 'en', name: 'queues', value: 7 },
    { question: 'zh.piled-up', lab: 'backlog', language: 'zh', name: 'factor', value: 9 },
  ] as const)(
    'the controls of $lab work with the keyboard, and show what a sweep measures for their last values',
    async ({ question, lab, language, name, value }) => {
      const { page } = await open(question);
      await page.setViewportSize({ width: 390, height: 844 });
      await page.locator('.on a[href*="experiment."]').press('Enter');
      const controls = page.locator('.on .experiment');
      const field = (parameter: string): Locator => controls.locator(`input[id$=".${parameter}"]`);
      await controls.locator('summary').first().press('Enter');
      await field('records').fill('400');
      await controls.locator(`[type=range][aria-label=${name}]`).press('ArrowLeft');
      await field('hot-key').fill('200%');
      expect(await controls.locator('[role=alert]').textContent()).toMatch(/0%.*100%/);
      await field('hot-key').fill('0.3');

      const { experiment } = await (await loadLab(lab)).experiment!();
      const parameters = { [name]: value, 'hot-key': 0.3, records: 400 };
      const measured = await measurePoint(experiment, { target: 'sim', seed: 1, parameters });
      await controls.locator('[aria-busy=false]').waitFor();
      expect(await controls.locator('[role=status]').textContent()).toContain('✔');
      expect(await controls.locator('td:last-child').allTextContents()).toEqual(
        Object.entries(experiment.metrics).map(([id, metric]) => readingText(metric, measured[id], language)),
      );
      expect(await controls.locator('.load rect').count()).toBe(value);
      expect(await controls.locator('pre').first().textContent()).toBe(
        `npx mqlab lab run ${lab} --set ${name}=${value} --set hot-key=30% --set records=400`,
      );
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
      expect(await page.evaluate(englishText('.on .experiment'))).toEqual([]);
      await page.goBack();
      await expect.poll(() => page.workers(), { timeout: 30_000 }).toEqual([]);
      expect(problems).toEqual([]);
      await page.close();
    },
  );

  test('reruns with a changed strategy in Chinese, without horizontal scrolling on a phone', async () => {
    const { page, story } = await open('zh.consume-once');
    await page.setViewportSize({ width: 390, height: 844 });
    await story.getByRole('button', { name: '换个条件再跑' }).click();
    await story.getByLabel('ID 和业务放在同一个事务里').check();
    await story.locator('figcaption').getByText('订单 17 只扣款一次。').waitFor();
    expect(await page.evaluate(englishText('.on .story'))).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(problems).toEqual([]);
    await page.close();
  });
});
