/** Follows every link and presses every button of the quiz in a browser, and makes predictions in a story. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { blocksHtml, plain } from '@mqlab/reports/page/inline-markdown.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { loadPaths } from '@mqlab/reports/study/paths.ts';
import { microRun } from '@mqlab/reports/test/fixture.ts';
import { withoutShadowSearch } from '@mqlab/reports/test/light-dom.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { writeReports } from '../../../cli/write-reports.ts';

const { written } = loadQuestions();
const DESKTOP = { width: 1280, height: 850 };
const PHONE = { width: 375, height: 667 };
const titleOf = (id: string, language: 'en' | 'zh' = 'en'): string =>
  plain(written.find((question) => question.id === id)!.texts[language].title);

describe.skipIf(chromiumPath === undefined)('the quiz in a browser', () => {
  const outDir = mkdtempSync(join(tmpdir(), 'mqlab-quiz-'));
  const problems: string[] = [];
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    [browser] = await Promise.all([launchChromium(), writeReports(outDir, { runs: [microRun] })]);
  });

  afterEach(async () => {
    await page.close();
    expect(problems.splice(0)).toEqual([]);
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(outDir, { recursive: true, force: true });
  });

  async function open(address: string, viewport = DESKTOP): Promise<void> {
    page = withoutShadowSearch(
      patient(
        await browser.newPage({ viewport, locale: 'en-US', hasTouch: viewport === PHONE, reducedMotion: 'reduce' }),
      ),
    );
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(String(error)));
    await page.goto(`${pathToFileURL(join(outDir, 'index.html')).href}#${address}`);
  }

  const inQuiz = (selector: string): Locator => page.locator(`.quiz.on ${selector}`).filter({ visible: true });
  const heading = (): Promise<string | null> => page.locator('.view.on :is(h1, h2)').first().textContent();
  const chosenTopics = (): Promise<string[]> =>
    page.evaluate(`[...document.querySelectorAll('.quiz.on .picker :checked[type]')].map((box) => box.value)`);

  /** Presses a button, which must be on the screen without scrolling in any direction. */
  async function press(selector: string): Promise<void> {
    const { width, height } = page.viewportSize()!;
    const box = (await inQuiz(selector).boundingBox())!;
    expect([box.y >= 0, box.y + box.height <= height, box.x + box.width <= width], selector).toEqual([
      true,
      true,
      true,
    ]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    await inQuiz(selector).click();
  }

  /** Answers the main question and its two follow-ups, which leads to the topic's graded card. */
  async function knowSpokenCards(): Promise<void> {
    for (let card = 0; card < 3; card++) for (const key of ['[data-do=show]', '[data-grade="2"]']) await press(key);
  }

  async function choose(choice: string): Promise<string | null> {
    await press(`[data-choice="${choice}"]`);
    await inQuiz('[data-do=next]').waitFor();
    return inQuiz('.grade').textContent();
  }

  /** Downloads the report, and returns its Markdown. */
  async function savedReport(): Promise<string> {
    const [download] = await Promise.all([page.waitForEvent('download'), inQuiz('[download]').click()]);
    expect(download.suggestedFilename()).toMatch(/^mqlab-quiz-\d{4}-\d\d-\d\d\.(en|zh)\.md$/);
    return readFileSync(await download.path(), 'utf8');
  }

  test.each(['en', 'zh'] as const)(
    '%s: the saved report renders every missed answer as the page shows it',
    async (language) => {
      await open(language === 'en' ? 'quiz' : 'zh.quiz');
      const answers = await page.evaluate<string[]>(`{
      const quiz = document.querySelector('.quiz.on');
      const press = (name) => quiz.querySelector(name + ':not([hidden])')?.click();
      const answers = [];
      while (quiz.querySelector('[data-do=again]').hidden) {
        // A topic ends with its graded card or its first retry. Skipping it also removes the other retries.
        const isRetry = quiz.querySelector('.context').textContent.startsWith(quiz.dataset.retry);
        if (isRetry || quiz.querySelector('[data-do=show]').hidden) press('[data-do=skip]');
        else {
          for (const name of ['show', 'more']) press('[data-do=' + name + ']');
          answers.push(quiz.querySelector('.say').textContent);
          press('[data-grade="0"]');
        }
      }
      answers;
    }`);
      expect(await inQuiz('.result li').count()).toBe(written.length);
      const markdown = await savedReport();
      const rendered = await page.evaluate<string>(
        `new DOMParser().parseFromString(${JSON.stringify(blocksHtml(markdown, language))}, 'text/html').body.textContent`,
      );
      const squeezed = rendered.replace(/\s/g, '');
      expect(answers.length).toBeGreaterThan(written.length * 5);
      expect(answers.filter((answer) => !squeezed.includes(answer.replace(/\s/g, '')))).toEqual([]);
      expect(markdown).toContain('```java\nclass Scheduler {\n  record');
      expect(markdown).not.toMatch(/\]\((?!<https:)/);
    },
  );

  test.each(['en', 'zh'] as const)('%s: every link on every card opens its target', async (language) => {
    const prefix = language === 'en' ? '' : 'zh.';
    await open(`${prefix}quiz`);
    // Runs in the page, because there are hundreds of cards. It returns each link's text and the heading that it opened.
    const { cards, reads, others } = await page.evaluate<Record<'reads' | 'others', string[][]> & { cards: number }>(`
      (async () => {
        const quiz = document.querySelector('.quiz.on');
        const shown = (selector) => [...quiz.querySelectorAll(selector)].filter((each) => !each.closest('[hidden]'));
        const moved = (act) => new Promise((resolve) => { addEventListener('hashchange', resolve, { once: true }); act(); });
        const follow = async (link) => {
          await moved(() => link.click());
          const opened = document.querySelector('.view.on :is(h1, h2)').textContent;
          await moved(() => { location.hash = quiz.id; });
          return [link.textContent, opened];
        };
        const result = { cards: 0, reads: [], others: [await follow(quiz.querySelector('.crumb a'))] };
        while (shown('[data-do=again]').length === 0) {
          result.cards++;
          if (shown('.context')[0].textContent === quiz.dataset.main) result.reads.push(await follow(shown('.read')[0]));
          // A topic with a story or a tested claim ends with its graded card.
          if (shown('[data-do=show]').length === 0) {
            shown('[data-do=skip]')[0].click();
            continue;
          }
          shown('[data-do=show]')[0].click();
          shown('[data-do=more]')[0]?.click();
          for (const link of shown('.card a')) result.others.push(await follow(link));
          // The follow-ups that were added come before the graded card.
          shown('[data-grade="2"]')[0].click();
        }
        return result;
      })()`);
    const followUps = await page.locator(`article[lang=${language}] .ask`).count();
    const graded = await page.locator(`.question[lang=${language}]:has(.predict, .saying:not(.open))`).count();
    expect(cards).toBe(written.length + followUps + graded);
    expect(reads.map(([, opened]) => opened)).toEqual(written.map(({ id }) => titleOf(id, language)));
    const [home, ...inAnswers] = others;
    expect(home![1]).toBe(await page.locator(`[id="${prefix}questions"] h1`).textContent());
    expect(inAnswers.length).toBeGreaterThan(0);
    for (const [text, opened] of inAnswers) expect(opened).toBe(text);
  });

  test.each([
    ['a desktop', DESKTOP],
    ['a phone', PHONE],
  ])('on %s, every button is on the screen and works', async (_, viewport) => {
    await open('quiz=consume-once,kraft', viewport);
    await page.evaluate(`window.pressed = new Set();
      addEventListener('click', ({ target }) => pressed.add(target.closest('.quiz button')), true)`);
    for (const grade of [0, 1]) {
      await press('[data-do=show]');
      await inQuiz('.key-terms input').first().check();
      expect(await inQuiz('.key-terms output').textContent()).toMatch(/^1 \//);
      await press(`[data-grade="${grade}"]`);
    }
    await press('[data-do=show]');
    await press('[data-grade="2"]');

    expect(await inQuiz('.story li').count()).toBe(4);
    expect(await inQuiz('.story figcaption').count()).toBe(0);
    expect(await choose('lost')).toBe('✘ Not quite. The run on mqlab’s simulator says: Fine');
    expect(await inQuiz('.story figcaption').textContent()).toBe('✔ Order 17 was paid once.');
    await press('[data-do=next]');
    expect(await heading()).toBe(titleOf('kraft'));
    await knowSpokenCards();
    // A missed card returns until it is known.
    for (const wrong of ['refuted', 'conditional', 'outdated']) {
      while ((await inQuiz('[data-choice=confirmed]').count()) === 0) await finishCard();
      expect(await choose(wrong)).toBe('✘ Not quite.');
      expect(await inQuiz('.say').textContent()).toMatch(/^True\..*Tested on mqlab/s);
      await press('[data-do=next]');
    }
    while ((await inQuiz('[data-do=again]').count()) === 0) await finishCard();
    expect(await inQuiz('.note').textContent()).toBe('Predictions right: 2 / 10');
    // Only first attempts count, so a card that was known later is still weak.
    expect(await inQuiz('.result li').allTextContents()).toEqual([
      `${titleOf('consume-once')}3 / 4 cards to review`,
      `${titleOf('kraft')}1 / 4 cards to review`,
    ]);
    const report = await savedReport();
    expect(report.match(/^\*\w.*\*$/gm)!.slice(0, 4)).toEqual([
      '*Missed it*',
      '*Almost*',
      '*Missed it*',
      '*Missed it*',
    ]);
    expect(report).toMatch(/^1\. The shop .*^✔ Order 17 was paid once\.$.*^> “.*^\*\*True\./ms);

    await press('[data-do=again]');
    await press('[data-do=show]');
    const left = async (): Promise<number> => Number.parseInt((await inQuiz('.note').textContent())!, 10);
    const before = await left();
    await press('[data-do=more]');
    expect(await left()).toBeGreaterThan(before);
    await press('[data-do=skip]');
    expect(await left()).toBe(4);
    await press('[data-do=show]');
    await press('[data-grade="2"]');
    await press('[data-do=finish]');
    expect(await inQuiz('.result').innerText()).toBe('You knew every card that you answered.');
    const unpressed = `[...document.querySelectorAll('.quiz.on button')].filter((each) => !pressed.has(each))`;
    expect(await page.evaluate(`${unpressed}.map((each) => each.textContent)`)).toEqual([]);
  });

  /** Answers the card. The story gets the next outcome that has not been tried, and the right one last. */
  async function finishCard(): Promise<void> {
    if ((await inQuiz('[data-do=show]').count()) > 0) {
      await press('[data-do=show]');
      return press('[data-grade="2"]');
    }
    const untried = await page.evaluate<string | undefined>(`[...document.querySelectorAll('.quiz.on [data-choice]')]
      .find((each) => each.checkVisibility() && !pressed.has(each))?.dataset.choice`);
    await choose(untried!);
    await press('[data-do=next]');
  }

  test('a result stays after going back and in the other language, and the next round starts with its missed cards', async () => {
    await open('quiz=why-queue,consume-once,kraft');
    const answer = async (grade: number): Promise<string | null> => {
      const asked = await heading();
      for (const key of ['[data-do=show]', `[data-grade="${grade}"]`]) await press(key);
      return asked;
    };
    const switchTo = async (language: string): Promise<void> => {
      await page.click(`.button[data-language=${language}]`);
      await page.waitForSelector(`.quiz.on[lang=${language}]`);
    };
    await press('[data-do=skip]');
    await answer(2);
    const almost = await answer(1);
    await press('[data-do=skip]');
    // The round continues in the other language.
    await switchTo('zh');
    expect(await answer(0)).toBe(titleOf('kraft', 'zh'));
    await press('[data-do=finish]');
    const weakTopics = (): Promise<string[]> => inQuiz('.result li a').allTextContents();
    const titles = (language: 'en' | 'zh'): string[] => ['consume-once', 'kraft'].map((id) => titleOf(id, language));
    await inQuiz('.result li a').first().click();
    await page.waitForSelector('.question.on');
    await page.goBack();
    await page.waitForSelector('.quiz.on');
    expect(await weakTopics()).toEqual(titles('zh'));
    await switchTo('en');
    expect(await weakTopics()).toEqual(titles('en'));
    expect(await savedReport()).toContain(`## ${titleOf('kraft')}`);

    await press('[data-do=again]');
    expect([await answer(2), await answer(2)]).toEqual([titleOf('kraft'), almost]);
    // Earlier releases stored 0 for a missed card.
    await page.evaluate(`localStorage.setItem('mqlab-quiz', '{"why-queue":1,"kraft":0}')`);
    await page.reload();
    expect(await heading()).toBe(titleOf('kraft'));
  });

  test('each preset and study path link selects its quiz topics, and the selection survives a reload', async () => {
    await open('questions');
    const inPageOrder = (ids: readonly string[]): string[] =>
      written.map(({ id }) => id).filter((id) => ids.includes(id));
    const steps = loadPaths().flatMap((path) => path.steps.filter(({ questions }) => questions.length > 0));
    const links = page.locator('.study-path[lang=en] a[href^="#quiz"]');
    expect(await links.count()).toBe(steps.length);
    for (const [at, { questions }] of steps.entries()) {
      await links.nth(at).dispatchEvent('click');
      await expect.poll(chosenTopics).toEqual(inPageOrder(questions));
      expect(await heading()).toBe(titleOf(inPageOrder(questions)[0]!));
    }
    for (const option of await page.locator('#quiz option:not([value=""])').all()) {
      const value = (await option.getAttribute('value'))!;
      await inQuiz('select').selectOption(value);
      expect((await chosenTopics()).join()).toBe(value);
    }
    await inQuiz('select').selectOption({ label: 'Day 2: loss, duplicates and order' });
    await inQuiz('.picker summary').click();
    for (const id of await chosenTopics()) await inQuiz(`.picker [value="${id}"]`).uncheck();
    expect(await heading()).toBe('Choose at least one topic.');
    await inQuiz('.picker [value=rocketmq]').check();
    await page.reload();
    expect([await chosenTopics(), await heading()]).toEqual([['rocketmq'], titleOf('rocketmq')]);
  });

  test('on a phone, a walkthrough hides its outcome until the reader predicts it, and grades the prediction by simulation', async () => {
    await open('zh.consume-once', PHONE);
    const story = page.locator('.view.on .story').first();
    expect(await story.locator('li:visible').count()).toBe(4);
    expect(await story.locator('figcaption').isVisible()).toBe(false);
    await story.getByRole('button', { name: '丢失' }).tap();
    await story.locator('figcaption').waitFor();
    expect(await story.locator('.grade').textContent()).toBe('✔ 答对了。 mqlab 模拟器的运行结果： 丢失');
    expect(await story.locator('li:visible').count()).toBe(7);

    const lead = (): Promise<string[]> => page.locator('.view.on .part-break > p:visible').allTextContents();
    const original = await lead();
    await story.getByRole('button', { name: '换个条件再跑' }).tap();
    await story.getByLabel('ID 和业务放在同一个事务里').check();
    await expect.poll(lead, { timeout: 60_000 }).toEqual([expect.stringContaining('ID 和业务放在同一个事务里')]);
    expect(await lead()).not.toEqual(original);
    const none = story.getByRole('button', { name: '都不会' });
    await expect.poll(() => none.isEnabled(), { timeout: 60_000 }).toBe(true);
    expect(await story.locator('.change label b').count()).toBe(1);
    await none.tap();
    expect(await story.locator('.change [role=status]').textContent()).toBe('✔ 答对了。');
    expect(await story.locator('.change label b').count()).toBeGreaterThan(1);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width);
  });
});
