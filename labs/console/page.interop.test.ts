import { readFileSync } from 'node:fs';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { startBroker, type TestKafka } from '@mqlab/core/testing/test-cluster.ts';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningConsole, startConsole } from './console.ts';
import type { TopicRow } from './views.ts';

/** Tests the page in a browser. Names from the cluster must stay text. */
const HOSTILE = '<img src=x onerror=alert(1)>';

describe.skipIf(chromiumPath === undefined)('the console in a browser', () => {
  let kafka: TestKafka;
  let console: RunningConsole;
  let browser: Browser;
  let page: Page;
  const wrong: string[] = [];

  beforeAll(async () => {
    [kafka, browser] = await Promise.all([startBroker({ topics: ['orders'] }), launchChromium()]);
    const servers = { 'bootstrap.servers': kafka.bootstrapServers };
    const [producer, admin] = [new Producer(realPorts(), servers), new Admin(realPorts(), servers)];
    await producer.send({ topic: 'orders', key: Buffer.from(HOSTILE), value: Buffer.from(`{"a":"${HOSTILE}"}`) });
    await admin.alterConsumerGroupOffsets(HOSTILE, [{ topic: 'orders', partition: 0, offset: 0 }]);
    await Promise.all([producer.close(), admin.close()]);
    console = await startConsole({
      clients: { admin: servers, consumer: servers, producer: servers },
      host: '127.0.0.1',
      port: 0,
      token: null,
      intervalMs: 1_000,
      allowsChanges: true,
      reports: 'nowhere',
      log: () => {},
    });
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, locale: 'en' });
    page = patient(await context.newPage());
    page.on('pageerror', (error) => wrong.push(error.message));
    // Violations of the content security policy are logged as errors.
    page.on('console', (message) => void (message.type() === 'error' && wrong.push(message.text())));
    page.on('dialog', (dialog) => wrong.push(`a dialog: ${dialog.message()}`));
  });

  afterAll(async () => {
    await browser?.close();
    await console?.close();
    await kafka?.stop();
    expect(wrong).toEqual([]);
  });

  const open = (view: string) => page.goto(`${console.url}#${view}`);

  test('HTML in group names, record keys and values is displayed as text', async () => {
    await open('groups');
    await page.getByRole('link', { name: HOSTILE }).click();
    await page.getByRole('heading', { name: HOSTILE }).waitFor();
    await page.getByText('Lag: 1 record').waitFor();
    expect(await page.getByText('mqlab backlog').innerText()).toContain(`--group ${shellWord(HOSTILE)}`);
    await open('messages=orders');
    const record = page.locator('.record');
    await record.click();
    await record.locator('pre').first().waitFor();
    expect(await record.locator('pre').allInnerTexts()).toEqual([HOSTILE, `{\n  "a": "${HOSTILE}"\n}`]);
    await open('topic=orders');
    await page.locator('.chip').first().waitFor();
    expect(await page.locator('img').count()).toBe(0);
  });

  test('the "Create topic" dialog shows a preview, and creates the topic only after Apply', async () => {
    await open('topics');
    await page.getByRole('button', { name: 'Create topic' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Topic').fill('new');
    await dialog.getByLabel('Settings').fill('retention.ms: 60000');
    await dialog.getByRole('button', { name: 'Preview' }).click();
    await dialog.getByText('retention.ms: 60000: expected NAME=VALUE').waitFor();
    await dialog.getByLabel('Settings').fill('retention.ms=60000');
    await dialog.getByRole('button', { name: 'Preview' }).click();
    await dialog.getByRole('cell', { name: '60000' }).waitFor();
    expect(await page.getByRole('link', { name: 'new' }).count()).toBe(0);
    await dialog.getByRole('button', { name: 'Apply' }).click();
    await dialog.getByText('Done.').waitFor();
    await dialog.getByRole('button', { name: 'Close' }).click();
    await page.getByRole('link', { name: 'new' }).waitFor();
  });

  test('"Save" downloads all of a value that is larger than the page displays', async () => {
    const servers = { 'bootstrap.servers': kafka.bootstrapServers };
    const admin = new Admin(realPorts(), servers);
    const producer = new Producer(realPorts(), { ...servers, 'max.request.size': 4_000_000 });
    const value = Buffer.alloc(3_000_000, 'Größe ');
    await admin.createTopics([{ name: 'large', configs: { 'max.message.bytes': '4000000' } }]);
    await producer.send({ topic: 'large', value });
    await Promise.all([producer.close(), admin.close()]);
    await open('messages=large');
    await page.locator('.record').click();
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Save' }).click(),
    ]);
    expect(readFileSync(await download.path()).equals(value)).toBe(true);
  });

  test('a list of 5,000 topics renders fewer than 80 rows, and can be scrolled and filtered', async () => {
    const row = (at: number): TopicRow => ({
      name: `topic-${at}`,
      isInternal: false,
      partitions: 8,
      replicas: 3,
      state: 'good',
      bytes: at,
      records: at,
      perSecond: 0,
      groups: [],
      lag: 0,
    });
    await page.route('**/api/topics', (route) =>
      route.fulfill({ json: Array.from({ length: 5_000 }, (_, at) => row(at)) }),
    );
    await open('groups');
    await open('topics');
    await page.getByRole('link', { name: 'topic-0', exact: true }).waitFor();
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await page.getByRole('link', { name: 'topic-4999' }).waitFor();
    expect(await page.locator('.grid tr').count()).toBeLessThan(80);
    await page.getByRole('searchbox').fill('c-77');
    await page.getByText('11 of 5,000').waitFor();
    await page.unroute('**/api/topics');
  });

  test('no view scrolls horizontally at a width of 390 px, in English or Chinese', async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    for (const language of ['中文', 'English']) {
      await page.getByRole('button', { name: language }).click();
      for (const view of ['overview', 'topics', 'topic=orders', 'groups', 'messages=orders', 'transactions']) {
        await open(view);
        await page.locator('main > section').waitFor();
        expect(await page.evaluate('document.documentElement.scrollWidth'), `${language} ${view}`).toBe(390);
      }
    }
  });
});
