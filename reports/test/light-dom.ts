import type { Page } from 'playwright-core';

/** The methods of a page that the tests call with a CSS selector. */
const WITH_SELECTOR = [
  'click',
  'dispatchEvent',
  'fill',
  'getAttribute',
  'innerText',
  'inputValue',
  'locator',
  'selectOption',
  'waitForSelector',
] as const;

/**
 * Stops the page's CSS selectors from searching for shadow roots. The study guide has none, and the search visits each
 * of its 75,000 nodes in every query.
 */
export function withoutShadowSearch(page: Page): Page {
  for (const name of WITH_SELECTOR) {
    const method = page[name].bind(page) as (...args: unknown[]) => unknown;
    Object.assign(page, { [name]: (selector: string, ...more: unknown[]) => method(`css:light=${selector}`, ...more) });
  }
  return page;
}
