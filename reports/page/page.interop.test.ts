/**
 * Tests the offline page in a browser: no requests, no console messages, valid links, no horizontal scrolling on a
 * phone, and enough contrast. Skipped if Chromium is not found.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { buildReports } from '../build.ts';
import { languages } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { wordsMax } from '../study/check-question.ts';
import { countWords } from '../study/count-words.ts';
import { exercisesOf } from '../study/exercise.ts';
import { listIn, loadQuestions } from '../study/load-questions.ts';
import { loadPaths } from '../study/paths.ts';
import { brokenLinks } from '../test/broken-links.ts';
import { cutOff } from '../test/cut-off.ts';
import { hostileRun, microRun, orderingRun } from '../test/fixture.ts';
import { awaitHashChanges } from '../test/hash-change.ts';
import { withoutShadowSearch } from '../test/light-dom.ts';
import { lowContrast } from '../test/low-contrast.ts';
import { patient } from '../test/patient-page.ts';
import { lessonSearches, searches, unknownSearches } from '../test/searches.ts';
import { chromiumPath, launchChromium } from './chromium.ts';
import { anchor, plain } from './inline-markdown.ts';

const questions = loadQuestions();
const { written } = questions;
const ownBacklog = {
  ...questions.recorded.find(({ lab }) => lab === 'backlog')!,
  isExcerpt: undefined,
  witnesses: {},
  files: undefined,
  summary: undefined,
  parameters: { keys: '77' },
};
const titles = (language: 'en' | 'zh'): string[] => written.map(({ texts }) => plain(texts[language].title));

describe.skipIf(chromiumPath === undefined)('the offline page', () => {
  let browser: Browser;
  let outDir: string;
  let url: string;

  beforeAll(async () => {
    outDir = mkdtempSync(join(tmpdir(), 'mqlab-page-'));
    buildReports({ runs: [orderingRun, hostileRun(), microRun, ownBacklog], outDir, questions });
    url = pathToFileURL(join(outDir, 'index.html')).href;
    browser = await launchChromium();
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(outDir, { recursive: true, force: true });
  });

  type Opened = { readonly page: Page; readonly requests: string[]; readonly messages: string[] };
  type Wishes = { at?: string; width?: number; colorScheme?: 'light' | 'dark'; locale?: string; script?: boolean };

  async function open({
    at = '',
    width = 1280,
    colorScheme = 'light',
    locale = 'en-US',
    script = true,
  }: Wishes = {}): Promise<Opened> {
    const viewport = { width, height: 900 };
    const context = await browser.newContext({ viewport, colorScheme, locale, javaScriptEnabled: script });
    const page = withoutShadowSearch(patient(await context.newPage()));
    if (script) await awaitHashChanges(page);
    const requests: string[] = [];
    const messages: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    page.on('console', (message) => messages.push(message.text()));
    page.on('pageerror', (error) => messages.push(String(error)));
    await page.goto(`${url}${at === '' ? '' : `#${at}`}`);
    return { page, requests, messages };
  }

  const shown = (page: Page, selector: string): Promise<string[]> =>
    page.evaluate(
      `[...document.querySelectorAll(${JSON.stringify(selector)})].filter((e) => e.checkVisibility()).map((e) => e.textContent.trim())`,
    );
  /** The number of words that are visible before anything is expanded, excluding charts. */
  const visibleWords = async (page: Page): Promise<number> =>
    countWords(
      String(
        await page.evaluate(`{
          const main = document.querySelector('main');
          const pictures = [...main.querySelectorAll('svg')].map((svg) => svg.innerHTML);
          main.querySelectorAll('svg').forEach((svg) => { svg.innerHTML = ''; });
          const text = main.innerText;
          main.querySelectorAll('svg').forEach((svg, i) => { svg.innerHTML = pictures[i]; });
          text;
        }`),
      ),
    );

  test('makes no network request, logs nothing, and runs no injected script', async () => {
    const { page, requests, messages } = await open();
    expect(requests.filter((request) => request !== url && !/^(data|blob):/.test(request))).toEqual([]);
    expect(messages).toEqual([]);
    expect(await page.evaluate('window.pwned')).toBeUndefined();
    expect(await page.locator('main script, main img, main a[href^="javascript"]').count()).toBe(0);
    await page.close();
  });

  test('every internal link points to a unique id, and following one scrolls its report into view', async () => {
    const { page } = await open();
    const lost = await page.evaluate(
      `[...document.querySelectorAll('a[href^="#"]')].map((a) => decodeURIComponent(a.hash.slice(1)).split('=')[0]).filter((id) => document.getElementById(id) === null)`,
    );
    expect(lost).toEqual([]);
    const doubled = await page.evaluate(
      `[...document.querySelectorAll('[id]')].map((e) => e.id).filter((id, index, all) => all.indexOf(id) !== index)`,
    );
    expect(doubled).toEqual([]);
    await page.click('.front a[href="#claims"]');
    await page.click('.report a[href="#bench-micro"]');
    const top = (await page.locator('#bench-micro').boundingBox())?.y ?? -1;
    expect(top).toBeGreaterThanOrEqual(0);
    expect(top).toBeLessThan(900);
    await page.close();
  });

  test('no page of the directory has a broken link, or a link to Markdown', () => {
    expect(brokenLinks(outDir)).toEqual([]);
  });

  test.each(languages)(
    '%s: on a phone, visible links lead from a question to a recorded lesson, to its evidence, and back',
    async (language) => {
      const { page, messages } = await open({ at: anchor('consume-once', language), width: 390 });
      const lesson = `${url}#${anchor('report.dedup', language)}`;
      await page.click('.on .lesson a');
      await page.waitForURL(lesson);
      await page.locator('.on a[href*=evidence]').click();
      await page.waitForURL(`**/dedup.evidence${language === 'en' ? '' : '.zh'}.html`);
      expect(await page.locator('main').innerText()).toMatch(/(only some of the scenarios|只保留了一部分).*C73/s);
      expect(await page.evaluate(cutOff)).toEqual([]);
      expect(
        await page
          .locator('main details a')
          .first()
          .evaluate((link: { href: string }) => link.href),
      ).toBe(lesson);
      expect(messages).toEqual([]);
      await page.close();
    },
  );

  test.each(languages)(
    '%s: after a run with --set, a question leads to the recorded lesson, which links to that run',
    async (language) => {
      const { page } = await open({ at: anchor('piled-up', language) });
      const own = `a[href="#${anchor('report.backlog', language)}"]`;
      expect(await page.locator(`.question ${own}`).count()).toBe(0);
      await page.click('.on .lesson a');
      expect(await page.locator('.report.on').innerText()).not.toContain('keys=77');
      await page.click(`.on ${own}`);
      await expect.poll(() => page.locator('.report.on').innerText()).toContain('keys=77');
      await page.close();
    },
  );

  test('the front page lists the study questions in the browser’s language, and a button switches between English and Chinese', async () => {
    const { page } = await open();
    expect(await shown(page, '.cards strong')).toEqual(titles('en'));
    await page.click('[data-language=zh].button');
    expect(await shown(page, '.cards strong')).toEqual(titles('zh'));
    expect(await page.evaluate('document.documentElement.lang')).toBe('zh');
    await page.goto(`${url}#${written[0]!.id}`);
    await page.click('[data-language=zh].button');
    expect(await shown(page, 'h1')).toEqual([titles('zh')[0]]);
    await page.close();
    const chinese = await open({ locale: 'zh-CN' });
    expect(await shown(chinese.page, '.cards strong')).toEqual(titles('zh'));
    await chinese.page.close();
  });

  test.each([
    ['en', '', 'Skip to content'],
    ['zh', 'zh.', '跳到正文'],
  ] as const)(
    '%s: the "Skip to content" link focuses the main content without leaving the current question',
    async (language, prefix, words) => {
      const { page } = await open();
      await page.goto(`${url}#${prefix}${written[0]!.id}`);
      expect(await shown(page, '.skip')).toEqual([words]);
      await page.locator('.skip:visible').press('Enter');
      expect(await shown(page, 'h1')).toEqual([titles(language)[0]]);
      expect(await page.evaluate('document.activeElement.id')).toBe('main');
      await page.close();
    },
  );

  test.each(['en', 'zh'])(
    '%s: each question stays within its word limit while its sections are collapsed',
    async (language) => {
      const { page } = await open({ locale: language === 'zh' ? 'zh-CN' : 'en-US' });
      let all = 0;
      for (const { id } of written) {
        await page.goto(`${url}#${language === 'en' ? id : `zh.${id}`}`);
        const words = await visibleWords(page);
        // Allow for lane names, buttons and navigation.
        expect(words, id).toBeLessThanOrEqual(wordsMax.page + 60);
        all += words;
      }
      expect(all / written.length).toBeLessThanOrEqual(wordsMax.page);
      await page.close();
    },
  );

  test.each([
    ['outbox', 'en-US', /outbox/i],
    ['重复消费', 'en-US', /again|twice|duplicate/i],
    ['high watermark', 'zh-CN', /高水位/],
    ['去重', 'zh-CN', /重复|去重/],
  ])(
    'searching for "%s" with the locale %s lists a matching question, and Enter opens it',
    async (query, locale, expected) => {
      const { page } = await open({ locale });
      await page.keyboard.press('/');
      await page.keyboard.type(query);
      const found = await shown(page, '.found a');
      expect(found.join('\n')).toMatch(expected);
      await page.keyboard.press('Enter');
      expect(await page.evaluate('location.hash')).not.toBe('');
      await page.close();
    },
  );

  test('what candidates search for is among the first three results, and an unknown term finds nothing', async () => {
    const { page } = await open();
    const found = (query: string): Promise<string[]> =>
      page.evaluate(`{
        const input = document.querySelector('.bar[lang=en] input');
        input.value = ${JSON.stringify(query)};
        input.dispatchEvent(new Event('input'));
        [...document.querySelectorAll('.found a')].map((link) => link.hash.slice(1).split('--')[0]);
      }`);
    for (const [id, queries] of Object.entries(searches))
      for (const query of queries) expect.soft((await found(query)).slice(0, 3), query).toContain(id);
    for (const [query, lab] of Object.entries(lessonSearches))
      expect.soft(await found(query), query).toContain(`report.${lab}`);
    for (const query of [...unknownSearches, ' ']) expect.soft(await found(query), query).toEqual([]);
    for (const language of languages) {
      await page.goto(`${url}#${anchor('questions', language)}`);
      await page.fill(`.bar[lang=${language}] input`, 'kalman filter');
      expect(await shown(page, '.found li')).toEqual([wordsOf(language).nothingFound]);
    }
    await page.close();
  });

  test('the Step button and the right arrow key reveal a failure walkthrough one step at a time, and "all" reveals the rest', async () => {
    const { page } = await open({ at: 'consume-once' });
    const story = page.locator('.story:visible').first();
    const steps = await story.locator('li').count();
    expect(await story.locator('li.decisive').count()).toBe(1);
    expect(await story.locator('.later').count()).toBe(0);
    await story.locator('[data-do=step]').click();
    expect(await story.locator('li.later').count()).toBe(steps - 1);
    await page.keyboard.press('ArrowRight');
    expect(await story.locator('li.now').count()).toBe(1);
    expect(await story.locator('li.later').count()).toBe(steps - 2);
    await story.locator('[data-do=all]').click();
    expect(await story.locator('.later').count()).toBe(0);
    await page.close();
  });

  test.each(['en', 'zh'] as const)(
    '%s: the quiz reveals the answer and key terms on Space, asks follow-ups, and repeats a missed question later',
    async (language) => {
      const { page } = await open({ at: language === 'en' ? 'quiz' : 'zh.quiz' });
      const [first, second, third] = titles(language);
      const card = async () => ({
        title: (await shown(page, '.quiz h1'))[0],
        context: (await shown(page, '.context'))[0],
      });
      expect(await shown(page, '.quiz .say, .quiz .key-terms')).toEqual([]);
      await page.keyboard.press('Space');
      expect((await shown(page, '.quiz .say'))[0]!.length).toBeGreaterThan(40);
      const terms = listIn(written[0]!.texts[language], 'terms');
      expect(await shown(page, '.key-terms label')).toEqual(terms);
      expect(await shown(page, '.quiz :is([data-do=show], [data-do=again])')).toEqual([]);
      await page.locator('.key-terms input:visible').first().check();
      expect(await shown(page, '.key-terms output')).toEqual([`1 / ${terms.length}`]);
      await page.keyboard.press('1');
      const cards = [];
      for (let turn = 0; turn < 7; turn++) {
        cards.push(await card());
        await page.keyboard.press('Space');
        await page.keyboard.press('3');
      }
      const followUpTo = (title: string | undefined) => ({ context: expect.stringContaining(title!) });
      // The missed question returns after the next topic.
      const topics = [followUpTo(first), followUpTo(first), { title: second }, followUpTo(second), followUpTo(second)];
      expect(cards).toMatchObject([...topics, { title: first }, { title: third }]);
      // The three known topics move to the end.
      await page.reload();
      expect((await card()).title).toBe(titles(language)[3]);
      await page.close();
    },
  );

  test('the quiz asks all follow-ups on request, skips topics, and starts a new round', async () => {
    const { page } = await open({ at: 'quiz' });
    await page.keyboard.press('Space');
    await page.click('.quiz.on [data-do=more]');
    const asked = new Set<string>();
    for (await page.keyboard.press('3'); (await shown(page, '.quiz h1'))[0] !== titles('en')[1];) {
      asked.add((await shown(page, '.quiz h1'))[0]!);
      await page.keyboard.press('Space');
      await page.keyboard.press('3');
    }
    expect(asked.size).toBe(await page.locator(`#${written[0]!.id} .ask`).count());
    for (const _ of written.slice(1)) await page.locator('.quiz.on [data-do=skip]').dispatchEvent('click');
    await page.click('.quiz.on [data-do=again]');
    expect(await shown(page, '.quiz h1')).toEqual([titles('en')[1]]);
    await page.close();
  });

  test.each(['en-US', 'zh-CN'])(
    '%s: the study paths, the shortcuts and a whole question are on the first screen',
    async (locale) => {
      const { page } = await open({ locale });
      for (const viewport of [
        { width: 1280, height: 720 },
        { width: 390, height: 664 },
      ]) {
        await page.setViewportSize(viewport);
        for (const part of ['.paths', '.shortcuts', '.cards li']) {
          const { y, height } = (await page.locator(`.on ${part}`).first().boundingBox())!;
          expect(y + height, `${part} at ${viewport.width} px`).toBeLessThanOrEqual(viewport.height);
        }
      }
      expect((await shown(page, '.cards p:not(.trap)')).filter((text) => countWords(text) < 12)).toEqual([]);
      await page.click('.on .shortcuts .latest');
      await page.waitForSelector('.report.on');
      await page.close();
    },
  );

  test('going back or forward, and a reload, restore the scroll position, and a link opens at the top', async () => {
    const { page } = await open({ at: 'consume-once' });
    const move = (script: string) =>
      page.evaluate(`new Promise((resolve) => { onhashchange = () => resolve(scrollY); ${script}; })`);
    expect(await move(`scrollTo(0, 700); location.hash = 'report.dedup'`)).toBe(0);
    expect(await move(`scrollTo(0, 300); location.hash = 'consume-once'`)).toBe(0);
    expect(await move('history.back()')).toBe(300);
    expect(await move('history.back()')).toBe(700);
    expect(await move('history.forward()')).toBe(300);
    await page.reload();
    expect(await page.evaluate('scrollY')).toBe(300);
    expect(await move('history.back()')).toBe(700);
    await page.close();
  });

  test('a link in a study path opens its question', async () => {
    const { page } = await open();
    await page.locator('.paths a:visible').first().click();
    const link = page.locator('.study-path.on li a').first();
    const title = await link.textContent();
    await link.click();
    await expect.poll(() => shown(page, 'h1')).toEqual([title]);
    await page.close();
  });

  const NEXT = '.on .turn a:last-child:visible';
  const hash = (page: Page): Promise<string> => page.evaluate('location.hash.slice(1)');
  const doneCount = async (page: Page): Promise<number> =>
    Number(/\d+/.exec((await shown(page, '.path-status output'))[0]!));

  test.each(languages)(
    '%s: "Next" follows the chosen path and checks off its questions, until the path is left',
    async (language) => {
      const path = anchor('path-one-evening', language);
      const [first, second, third] = loadPaths()[1]!.steps.map((step) => [
        ...step.questions,
        ...step.exercises!.map((name) => `exercise-${name}`),
      ]);
      const { page, messages } = await open({ at: path });
      await page.click('.on .continue');
      for (const id of [...first!, ...second!, ...third!]) {
        expect(await hash(page)).toBe(anchor(id, language));
        await page.click(NEXT);
      }
      await page.reload();
      expect(await doneCount(page)).toBe(first!.length + second!.length);
      // From a question that is not on the path, it leads to the first open step, which is the exercise.
      await page.goto(`${url}#${anchor('kraft', language)}`);
      await page.click(NEXT);
      expect(await hash(page)).toBe(anchor(third![0]!, language));
      await page.check('.on .path-turn input');
      expect(await doneCount(page)).toBe(first!.length + second!.length + 1);
      await page.goto(`${url}#${anchor('kafka-parts', language)}`);
      await page.click('.on [data-do=leave-path]');
      await page.click(NEXT);
      expect(await hash(page)).toBe(
        anchor(written[written.findIndex(({ id }) => id === 'kafka-parts') + 1]!.id, language),
      );
      expect(messages).toEqual([]);
      await page.close();
    },
  );

  test.each([true, false])(
    'progress shows in both languages, and is reset only after a confirmation (storage: %s)',
    async (hasStorage) => {
      const { page, messages } = await open({ at: 'path-one-hour' });
      if (!hasStorage) {
        await page.addInitScript(
          `Object.defineProperty(window, 'localStorage', { get() { throw new Error('denied'); } })`,
        );
        await page.reload();
      }
      await page.check('.on [data-stop=lost]');
      await page.check('.on [data-stop=path-one-hour-3]');
      await page.goto(`${url}#zh.questions`);
      expect((await shown(page, '.paths b'))[0]).toMatch(/^✓ 已完成 2 \/ \d+$/);
      await page.goto(`${url}#zh.path-one-hour`);
      for (const [answer, count] of [
        ['dismiss', 2],
        ['accept', 0],
      ] as const) {
        page.once('dialog', (dialog) => dialog[answer]());
        await page.click('.on [data-do=reset]');
        expect([await doneCount(page), await page.locator('.on :checked').count()]).toEqual([count, count]);
      }
      expect(messages).toEqual([]);
      await page.close();
    },
  );

  test.each([
    ['en', 'en-US'],
    ['zh', 'zh-CN'],
  ] as const)(
    '%s: on a phone, the exercises are one click from the first screen, and each links to its question and back',
    async (language, locale) => {
      const { page } = await open({ width: 390, locale });
      const exercises = exercisesOf(written, language);
      expect(await shown(page, '.exercises li:not(.to-course) a')).toEqual(exercises.map(({ title }) => plain(title)));
      await page.click('.on .shortcuts a[href$=exercises]');
      const { y, height } = (await page.locator('.exercises:visible').boundingBox())!;
      expect(y + height).toBeLessThan(800);
      const { title, question } = exercises[0]!;
      const heading = [expect.stringContaining(plain(title))];
      await page.locator('.exercises a:visible').first().click();
      await expect.poll(() => shown(page, 'h1')).toEqual(heading);
      await page.locator('.exercise.on a').last().click();
      await expect.poll(() => shown(page, 'h1')).toEqual([plain(question.texts[language].title)]);
      await page.click('.on .practice a');
      await expect.poll(() => shown(page, 'h1')).toEqual(heading);
      await page.close();
    },
  );

  test.each([
    ['en-US', 'Course: build your own message queue'],
    ['zh-CN', '课程：从零手写消息队列'],
  ])('%s: the front page opens the course, which links to its question and back', async (locale, title) => {
    const { page } = await open({ locale });
    await page.click('.on .shortcuts a[href$=course]');
    await expect.poll(() => shown(page, 'h1')).toEqual([title]);
    await page.click('.on .practice a');
    await page.click('.on[data-key=design] .to-course a');
    await expect.poll(() => shown(page, 'h1')).toEqual([title]);
    await page.close();
  });

  test('on a phone, no view scrolls sideways or cuts off text, and indented code does not wrap', async () => {
    const { page } = await open({ width: 390, at: 'ordering' });
    expect(await page.locator('.report.on .picture svg:visible').count()).toBeGreaterThan(0);
    // The hostile run has an axis title that is wider than any chart.
    expect((await page.evaluate<string[]>(cutOff)).filter((text) => !text.startsWith('hostile: <script>'))).toEqual([]);
    const wrapping = await page.evaluate<string[]>(
      `[...document.querySelectorAll('pre code:not(:has(.hljs-addition))')].filter((e) => /^ /m.test(e.textContent)).map((e) => getComputedStyle(e).whiteSpace)`,
    );
    expect(new Set(wrapping)).toEqual(new Set(['pre']));
    await page.close();
  });

  test('at 1,280 px, no table or chart of a report is cut off', async () => {
    const { page } = await open({ at: 'report.dedup' });
    expect(await page.locator('.on .stacked').count()).toBe(0);
    await page.evaluate(`document.querySelectorAll('.view:not(.report)').forEach((view) => view.remove())`);
    expect((await page.evaluate<string[]>(cutOff)).filter((text) => !text.startsWith('hostile: <script>'))).toEqual([]);
    await page.close();
  });

  test('on a phone, a wide table names each value, and a tap enlarges a wide chart', async () => {
    const { page } = await open({ width: 390, at: 'claims' });
    const headings = await page.locator('.on .stacked th').allTextContents();
    expect(await page.locator('.on .stacked td').nth(1).getAttribute('data-label')).toBe(headings[1]);
    await page.goto(`${url}#ordering`);
    const chart = page.locator('.on .picture > svg[class=chart]').first();
    await chart.click();
    expect((await chart.boundingBox())!.width).toBeGreaterThan(390);
    await page.close();
  });

  test('the chart that a report leads with has a version for phones', async () => {
    const { page } = await open({ width: 390 });
    const wideOnly =
      '.report[data-anchor*="report."]:has(h3[id$=--try-next]) .picture:not(.drawing) > svg[class=chart]';
    expect(await page.locator(wideOnly).count()).toBe(0);
    expect(await page.locator('[data-anchor="report.backlog"] .chart.narrow').count()).toBe(1);
    await page.close();
  });

  test('the language button stays in a report, also in one without a translation', async () => {
    const { page } = await open({ at: 'report.dedup' });
    const place = () =>
      page.evaluate(`[document.documentElement.lang, document.querySelector('.view.on').dataset.anchor]`);
    const expectSwitch = async (language: string, report: string): Promise<void> => {
      await page.click(`.button[data-language=${language}]`);
      await expect.poll(place).toEqual([language, report]);
    };
    await expectSwitch('zh', 'zh.report.dedup');
    await expectSwitch('en', 'report.dedup');
    await page.goto(`${url}#bench-micro`);
    await expectSwitch('zh', 'bench-micro');
    await expectSwitch('en', 'bench-micro');
    await page.close();
  });

  test.each([true, false])('a report shows its title once (JavaScript: %s)', async (script) => {
    const { page } = await open({ at: 'report.dedup', script });
    const report = page.locator('[data-anchor="report.dedup"]');
    await report.locator('h3').first().waitFor();
    expect(await report.locator(':scope > details > :is(summary, h2):visible').count()).toBe(1);
    await page.close();
  });

  test('all code in the questions, the exercises and the course is highlighted without JavaScript', async () => {
    const { page } = await open({ script: false });
    expect(await page.locator('article pre').count()).toBeGreaterThan(written.length);
    expect(await page.locator('article pre:not(:has([class^=hljs]))').allTextContents()).toEqual([]);
    await page.close();
  });

  test.each(['light', 'dark'] as const)(
    'all text has sufficient color contrast in the %s theme',
    async (colorScheme) => {
      const { page } = await open({ colorScheme });
      for (const at of ['questions', 'consume-once', 'zh.consume-once', 'ordering']) {
        await page.goto(`${url}#${at}`);
        expect(await page.evaluate(lowContrast), at).toEqual([]);
      }
      await page.close();
    },
  );

  test('the theme button overrides the system theme', async () => {
    const { page } = await open({ colorScheme: 'dark', at: 'ordering' });
    const fill = () => page.evaluate(`getComputedStyle(document.querySelector('.report.on .picture svg text')).fill`);
    expect(await fill()).toBe('rgb(230, 234, 240)');
    await page.click('.bar[lang=en] [data-do=theme]');
    expect(await page.getAttribute('.bar[lang=en] [data-do=theme]', 'aria-label')).toBe('Theme: light');
    expect(await fill()).toBe('rgb(31, 41, 51)');
    await page.click('.bar[lang=en] [data-do=theme]');
    expect(await fill()).toBe('rgb(230, 234, 240)');
    await page.close();
  });

  test('without JavaScript, the page is fully readable in one language and links to the other', async () => {
    const { page } = await open({ script: false });
    // `page.evaluate` needs JavaScript, but locators do not.
    const isShown = (selector: string): Promise<boolean> => page.locator(selector).first().isVisible();
    expect(await isShown('#consume-once .say')).toBe(true);
    expect(await isShown('#consume-once .story li')).toBe(true);
    expect(await isShown('[id="zh.consume-once"]')).toBe(false);
    expect(await isShown('.player')).toBe(false);
    expect(await isShown('input[type=search]')).toBe(false);
    await page.click('a[href="#zh.questions"]');
    expect(await isShown('[id="zh.consume-once"] .say')).toBe(true);
    await page.close();
  });

  test.each(['sheet', 'zh.sheet'])('the cheat sheet #%s prints on at most four pages', async (at) => {
    const { page } = await open({ at });
    const pdf = await page.pdf({ preferCSSPageSize: true });
    expect(pdf.toString('latin1').match(/\/Type\s*\/Page\b/g)!.length).toBeLessThanOrEqual(4);
    await page.close();
  });

  test('each chart file opens in a browser as well-formed SVG', async () => {
    const page = patient(await browser.newPage());
    for (const name of [
      'ordering.drain.svg',
      'hostile.drain.svg',
      'hostile.witness-order.svg',
      'ordering.throughput.svg',
    ]) {
      await page.goto(pathToFileURL(join(outDir, 'charts', name)).href);
      expect(await page.evaluate('document.documentElement.tagName'), name).toBe('svg');
      expect(await page.evaluate(`document.querySelector('parsererror') === null`), name).toBe(true);
    }
    await page.close();
  });
});
