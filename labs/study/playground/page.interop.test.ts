/** Tests the playground in a page that is opened from a file. Skipped if Chromium is not found. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { answerOf } from '@mqlab/bench/capacity/answer.ts';
import { dollars } from '@mqlab/bench/capacity/output/text.ts';
import { buildReports } from '@mqlab/reports/build.ts';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { englishText } from '@mqlab/reports/test/english-text.ts';
import { withoutShadowSearch } from '@mqlab/reports/test/light-dom.ts';
import { lowContrast } from '@mqlab/reports/test/low-contrast.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { enginePack } from './engine/engine.ts';
import { replaySession } from './replay.ts';
import { parsePlan } from './token.ts';
import { TOUR } from './tour.ts';

const STEPS_MAX = 80;

describe.skipIf(chromiumPath === undefined)('the playground in a browser', () => {
  let browser: Browser;
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'mqlab-playground-'));
    const engine = await enginePack((problem) => expect.fail(problem));
    buildReports({ runs: [], outDir: directory, questions: loadQuestions(), engine });
    browser = await launchChromium();
  });

  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function open(address: string, options: Parameters<Browser['newContext']>[0] = {}) {
    const context = await browser.newContext({
      viewport: { width: 1280, height: 900 },
      locale: 'en-US',
      reducedMotion: 'reduce',
      ...options,
    });
    const page = withoutShadowSearch(patient(await context.newPage()));
    const messages: string[] = [];
    page.on('console', (message) => messages.push(message.text()));
    page.on('pageerror', (error) => messages.push(String(error)));
    await page.goto(`${pathToFileURL(join(directory, 'index.html')).href}${address}`);
    return { page, messages };
  }

  const count = (page: Page, name: string): Promise<string> => page.locator(`.on [data-count=${name}] dd`).innerText();
  const realTime = (page: Page) => page.locator('.on .time').getByRole('button', { name: 'Real time' }).click();
  const broker = (id: number, action: string) => `.on [data-box="${id}"] button[data-action="${action}"]`;

  /** Steps until the current sentence matches. */
  async function until(page: Page, sentence: RegExp): Promise<void> {
    await page.waitForSelector('.on .sentence');
    const seen = (await page.evaluate(`(async () => {
      const seen = [];
      while (true) {
        while (document.querySelector('.on [data-busy]')) await new Promise((resolve) => setTimeout(resolve, 5));
        seen.push(document.querySelector('.on .sentence').textContent);
        if (seen.length === ${STEPS_MAX} || ${sentence}.test(seen.at(-1))) return seen;
        document.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight' }));
      }
    })()`)) as string[];
    expect(seen.at(-1), seen.join('\n')).toMatch(sentence);
  }

  test('the capacity planner form gives the same costs as mqlab capacity, validates its fields, and restores them from its URL', async () => {
    const { page, messages } = await open('#how-many-machines');
    await page.click('.on a[href="#planner"]');
    await page.fill('.on [name=retention]', '7');
    expect(await page.innerText('.on [role=alert]')).toBe('Retention: expected a value such as 3d.');
    await page.fill('.on [name=retention]', '7d');
    expect(await page.inputValue('.on [name=optimize]')).toBe('on');
    await page.selectOption('.on [name=optimize]', 'off');
    await page.fill('.on [name=disk-size]', '16TB');
    expect(await page.innerText('.on [role=status]')).toBe('Brokers: 18. Bottleneck: disk size.');
    const shared = await open(new URL(page.url()).hash.replace('#', '#zh.'));
    expect(await shared.page.innerText('.on [role=status]')).toBe('需要 18 个 broker。瓶颈：磁盘容量。');
    await page.fill('.on [name=zones]', '5');
    expect(await page.innerText('.on [role=alert]')).toBe('Amazon MSK needs 2 or 3 zones, not 5.');
    await page.fill('.on [name=zones]', '3');
    await page.selectOption('.on [name=optimize]', 'on');
    const cheapest = await answerOf({ ingress: '100MB/s', peakFactor: '2', retention: '7d', optimize: true });
    const text = await page.innerText('.on .place');
    for (const { plan } of [cheapest, ...cheapest.alternatives!]) expect(text).toContain(dollars(plan.cost.total!));
    expect(text).toMatch(/so it can hardly grow.*Prices: .*us-east-1/s);
    await page.selectOption('.on [name=provider]', 'gcp');
    expect(await page.innerText('.on .place')).toMatch(/× n2d-standard-.*--provider gcp --optimize/s);
    expect([...messages, ...shared.messages]).toEqual([]);
  });

  test('a changed setting keeps its new value until the worker responds', async () => {
    const { page } = await open('#play');
    await page.waitForSelector('.on .settings');
    await page.evaluate('Worker.prototype.postMessage = () => {}');
    const settings = page.locator('.on .settings');
    const unclean = settings.getByLabel('unclean.leader.election.enable');
    await unclean.click();
    await settings.getByLabel('min.insync.replicas').selectOption('3');
    expect(await unclean.isChecked()).toBe(true);
    expect(await settings.getByLabel('min.insync.replicas').inputValue()).toBe('3');
    expect(await settings.locator('[data-pending]').count()).toBe(2);
  });

  test('acks=all is rejected once two leaders are dead, and an unclean election loses an order', async () => {
    const { page, messages } = await open('');
    await page.click('.on .shortcuts a[href="#play"]');
    await page.waitForSelector('.on .sentence');
    // Play and pause. After that, a command no longer starts the clock, which could run past the awaited sentence.
    await page.evaluate(`for (const key of 'pp') document.dispatchEvent(new KeyboardEvent('keydown', { key }))`);
    await page.click('.on .producer .main');
    await until(page, /acknowledgement for order 1/);
    await page.click(broker(1, 'kill'));
    await until(page, /Broker 2 becomes the leader of partition 0/);
    await page.click('.on .producer .main');
    await until(page, /acknowledgement for order 2/);
    await page.click(broker(2, 'kill'));
    await until(page, /Broker 3 becomes the leader of partition 0/);
    await page.click('.on .producer .main');
    await until(page, /order 3 is rejected: NOT_ENOUGH_REPLICAS/);
    expect([await count(page, 'lost'), await count(page, 'rejected')]).toEqual(['0', '1']);

    await page.click(broker(3, 'kill'));
    await page.click(broker(1, 'start'));
    await until(page, /Broker 1 is up again/);
    await page.locator('.playground.on').getByLabel('unclean.leader.election.enable').first().check();
    await until(page, /Broker 1 becomes the leader of partition 0/);
    expect(await count(page, 'lost')).toBe('1');
    expect(await page.locator('.on .verdict').innerText()).toBe('✕ Order 2: acknowledged but not in the log');
    expect(await page.locator('.on .done').innerText()).toContain('Lose an acknowledged order with acks=all');

    // The URL reproduces the session in another browser, in the other language, and on the command line.
    await page.waitForFunction(
      `document.querySelector('.on .history code').textContent.endsWith(location.hash.split('play=')[1])`,
    );
    const [, token = ''] = new URL(page.url()).hash.split('play=');
    expect((await replaySession(token)).lines).toContain('1 lost, 0 duplicated, 0 out of order');
    const friend = await open(`#zh.play=${token}`, { viewport: { width: 390, height: 800 }, colorScheme: 'dark' });
    await friend.page.waitForSelector('.on .broker');
    expect(await friend.page.locator('.on .verdict').innerText()).toBe('✕ 订单 2：已确认，但日志里没有');
    expect(await friend.page.evaluate(englishText('.view.on'))).toEqual([]);
    expect(await friend.page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
    expect([...messages, ...friend.messages]).toEqual([]);
  });

  test('clicking a challenge’s solution while the worker is starting plays it, and does not mark the challenge as solved', async () => {
    const { page, messages } = await open('');
    await page.evaluate(`{
      const post = Worker.prototype.postMessage;
      Worker.prototype.postMessage = function (start) {
        Worker.prototype.postMessage = post;
        document.querySelector('.on [data-goal=paid-twice] [data-play=demo]').click();
        post.call(this, start);
      };
      location.hash = 'play';
    }`);
    await page.locator('.on .situation').getByText('pay an order twice').waitFor();
    await page.waitForFunction(`location.hash.startsWith('#play=play1.')`);
    await realTime(page);
    await page.locator('.on .verdict').getByText('Order 1: processed twice').waitFor();
    expect(await page.locator('.on .solved').count()).toBe(0);
    expect(messages).toEqual([]);
  });

  test('somebody else’s solution solves no challenge, whatever follows it, and the reader’s own does across a reload', async () => {
    const way = 'play1.0:send::3.205:kill:c1.100:start:c1';
    const { page, messages } = await open(`#play=${way}`);
    const expectNoCredit = async (): Promise<void> => {
      await page.locator('.on .result').getByText('does not count').waitFor();
      expect(await page.locator('.solved, .done').count()).toBe(0);
    };
    const urlHas = (text: string) => page.waitForFunction(`location.hash.includes('${text}')`);
    // The link stops before the second payment.
    await until(page, /Consumer 1 pays order 1/);
    await page.click('.on .producer .main');
    await urlHas('send::1');
    await expectNoCredit();
    await page.reload();
    await expectNoCredit();
    await page.evaluate(`location.hash = 'play=play1.acks=0'`);
    await page.locator('.on .result p').waitFor({ state: 'detached' });
    await page.goBack();
    await expectNoCredit();

    await page.click('.on [data-goal=paid-twice] [data-play=demo]');
    await realTime(page);
    await expectNoCredit();
    await page.click('.on .producer .main');
    await urlHas('send::1');
    await expectNoCredit();

    await page.click('.on [data-goal=paid-twice] [data-play=start]');
    await until(page, /Consumer 1 pays order 1/);
    await page.evaluate(`for (const key of 'pp') document.dispatchEvent(new KeyboardEvent('keydown', { key }))`);
    await page.click('.on .consumer .faults > button');
    await page.waitForFunction(`location.hash.endsWith('kill:c1')`);
    await page.reload();
    await page.click('.on .consumer .faults > button');
    await realTime(page);
    await page.waitForSelector('.on .solved[data-goal=paid-twice]');
    expect(messages).toEqual([]);
  });

  test('a step does not overwrite an address whose hashchange event is still to come', async () => {
    const { page } = await open('#play=play1.0:send::1');
    await page.waitForSelector('.on .broker');
    // Unlike a link, this dispatches no event.
    await page.evaluate(`history.pushState(null, '', '#terms')`);
    await until(page, /Consumer 1 pays order 1/);
    // Timers fire in order, so the playground's has fired by then.
    expect(await page.evaluate('new Promise((resolve) => setTimeout(() => resolve(location.hash), 400))')).toBe(
      '#terms',
    );
  });

  test('a damaged link gives a message in the reader’s language, above a section that works', async () => {
    const { page, messages } = await open('#zh.play=play1.0:send::1.400:ki');
    await page.waitForSelector('.on .broker');
    expect(await page.innerText('.on .damaged')).toContain('链接已损坏');
    const go = (link: string) =>
      page.evaluate(`new Promise((resolve) => { onhashchange = () => resolve(); location.hash = '${link}'; })`);
    for (const [damaged, view] of [
      ['play=lay1.0:send::1', 'play'],
      ['play=play1.0:send:%E5:1', 'play'],
      ['planner=ingress=1GB%2', 'planner'],
      ['planner=ingress=1GB%2Fs&provi', 'planner'],
      ['planner=provider=gc', 'planner'],
      ['quiz=lost,kra', 'quiz'],
      ['%E0%A4%A', 'questions'],
      ['consume-on', 'questions'],
    ]) {
      await go('terms--3');
      expect(await page.locator('.damaged').count()).toBe(0);
      await go(damaged!);
      expect(await page.innerText(`#${view}.on .damaged`), damaged).toContain('This link is damaged');
    }
    // A chat program may encode a link again.
    await go(`play=${encodeURIComponent('play1.0:send:zo_c3_ab:2.600')}`);
    await expect.poll(() => count(page, 'paid'), { timeout: 60_000 }).toBe('2');
    expect(await page.locator('.damaged').count()).toBe(0);
    expect(messages).toEqual([]);
  });

  test('the Chinese pages have no English label or sentence', async () => {
    const { page } = await open('#zh.planner');
    await page.waitForSelector('.on .fields');
    expect(await page.evaluate(englishText(':is(.view, .bar)[lang=zh]'))).toEqual([]);
    expect(await page.title()).toBe(await page.textContent('[id="zh.questions"] h1'));
    // The scan itself finds a label, a tooltip and a sentence.
    await page.evaluate(
      `document.querySelector('.on .place').innerHTML = '<b title="Close">Next</b><p>结果：this was not translated</p>'`,
    );
    expect(await page.evaluate(englishText('.view.on'))).toHaveLength(3);
  });

  test('a scenario opened from a question responds to the keyboard, undoes a duplicate on stepping back, and escapes HTML in keys', async () => {
    const { page, messages } = await open('#consume-once');
    await page.click('#consume-once a[href="#play=consume-once"]');
    await until(page, /Consumer 1 pays order 1/);
    await page.click('.on .consumer .faults > button');
    await page.waitForSelector('.on [data-wait=no-consumer]');
    await page.keyboard.press('p');
    for (let steps = 0; steps < 3; steps++) await page.keyboard.press('ArrowRight');
    await page.click('.on .consumer .faults > button');
    await page.waitForSelector('.on .consumer[data-state=up]');
    await until(page, /Consumer 1 pays order 1/);
    expect(await count(page, 'duplicated')).toBe('1');
    await page.keyboard.press('ArrowLeft');
    await page.waitForFunction(`document.querySelector('.on [data-count=duplicated] dd').innerText === '0'`);
    await page.fill('.on .settings input[type=text]', '<img src=x onerror=alert(1)>');
    await page.click('.on .producer .main');
    await until(page, /order 4/);
    expect(await page.locator('.on img').count()).toBe(0);
    await page.keyboard.press('1');
    await page.waitForSelector('.on [data-box="1"][data-state=down]');
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await page.evaluate(lowContrast), colorScheme).toEqual([]);
    }
    expect(messages).toEqual([]);
  });

  test('when a record is blocked, the page names the cause and offers a button that heals the link or skips to the election', async () => {
    const { page, messages } = await open('#play=play1.0:cut:1.0:send::1.4268');
    expect(await page.innerText('.on .wait p')).toContain('consumer 1 still fetches from broker 1');
    expect(await page.innerText('.on [data-metric=UnderReplicatedPartitions] dd')).toBe('1');
    expect(await page.getAttribute('.on [data-ends="2 1"]', 'data-link')).toBe('broken');
    await page.click('.on .wait button');
    await until(page, /Consumer 1 pays order 1/);

    await page.evaluate(`location.hash = 'play=play1.0:send::1.400:kill:1.10'`);
    await page.click('.on [data-wait=election] button');
    await page.waitForSelector('.on [data-box="2"] [data-role=leader]');
    await page.dispatchEvent('.on [data-ends="2 3"]', 'click');
    await page.waitForSelector('.on [data-box="3"][data-state=cut]');
    expect(messages).toEqual([]);
  });

  test('the guided tour shows one lost order, then none in its second half, and marks no challenge as solved', async () => {
    const { page, messages } = await open('#play=tour', { reducedMotion: 'no-preference' });
    await page.click('.on .producer [data-cue]');
    await page.waitForSelector('.on .diagram .in-flight');
    const lost: string[] = [];
    for (let stop = 1; stop < TOUR.length; stop++) {
      // While the tour plays, this key jumps to the next stop.
      await page.keyboard.press('ArrowRight');
      await page.waitForSelector(`.on [data-tour="${stop}"] .tour`);
      const clock = `${(parsePlan(TOUR[stop]!.token).untilMs / 1000).toFixed(3)} s simulated`;
      await page.locator('.on .clock').getByText(clock).waitFor();
      lost.push(await count(page, 'lost'));
      if (stop + 1 < TOUR.length) await page.click('.on .time .primary');
    }
    expect(lost.join('')).toBe('00011000');
    expect(await count(page, 'paid')).toBe('2');
    expect(await page.locator('.on .solved').count()).toBe(0);
    expect(messages).toEqual([]);
  });

  test('the front page demo stops simulating when scrolled out of view, and shows a static diagram without JavaScript', async () => {
    const { page, messages } = await open('', { reducedMotion: 'no-preference' });
    await page.locator('.on .demo').scrollIntoViewIfNeeded();
    await page.waitForSelector('.on .demo .in-flight');
    await page.evaluate(`{
      const post = Worker.prototype.postMessage;
      Worker.prototype.postMessage = function (request) {
        window.lastRequestMs = performance.now();
        post.call(this, request);
      };
    }`);
    await page.waitForFunction('window.lastRequestMs > 0');
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    // This is longer than any pause of a running demo.
    await page.waitForFunction('performance.now() - window.lastRequestMs > 2500');
    expect(messages).toEqual([]);
    const withoutScripts = await open('', { javaScriptEnabled: false });
    expect(await withoutScripts.page.locator('.demo .sketch').first().isVisible()).toBe(true);
  });
});
