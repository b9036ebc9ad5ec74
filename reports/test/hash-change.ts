import type { Page } from 'playwright-core';

/** The part after `=` is left out, because a section rewrites it without an event. */
const TRACK = `{
  const address = () => location.hash.split('=')[0];
  let handled = address();
  addEventListener('hashchange', () => { handled = address(); });
  window.hashHandled = () =>
    handled === address() || new Promise((resolve) => addEventListener('hashchange', () => resolve(true), { once: true }));
}`;

/**
 * Makes `click` and `goto` return only after the study guide has shown the section that they select. The browser
 * dispatches `hashchange` later, and Playwright does not wait for it. The page must have JavaScript enabled.
 */
export async function awaitHashChanges(page: Page): Promise<void> {
  await page.addInitScript(TRACK);
  for (const name of ['click', 'goto'] as const) {
    const method = page[name].bind(page) as (...args: unknown[]) => Promise<unknown>;
    const awaiting = async (...args: unknown[]): Promise<unknown> => {
      const result = await method(...args);
      await page.evaluate('hashHandled()');
      return result;
    };
    Object.assign(page, { [name]: awaiting });
  }
}
