/** What a reader sees of their progress in the page. It does not change that progress. */
import type { Page } from 'playwright-core';

export async function progressShown(page: Page, url: string) {
  const all = (selector: string, value: string): Promise<string[]> =>
    page.evaluate(`[...document.querySelectorAll('${selector}')].map((each) => each.${value})`);
  await page.goto(url);
  const [language] = await all('html', 'lang');
  const [theme] = await all('html', 'dataset.theme');
  const done = [...new Set(await all('.study-path [data-stop]:checked', 'dataset.stop'))].sort();
  await page.goto(`${url}#zh.lost`);
  const [nextOnPath] = await all('.on .path-turn [rel=next]', 'hash');
  await page.goto(`${url}#zh.quiz`);
  const topics = await all('.quiz.on .picker :checked[type]', 'value');
  const [firstCard] = await all('.quiz.on :is(h1, h2)', 'textContent');
  await page.goto(`${url}#zh.play`);
  await page.locator('.on .solved').first().waitFor();
  return { language, theme, done, nextOnPath, topics, firstCard, solved: await all('.on .solved', 'dataset.goal') };
}
