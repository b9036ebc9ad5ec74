import type { Page } from 'playwright-core';

/** Shorter than a test's timeout, so that a failure names the locator. */
const TIMEOUT_MS = 150_000;

/** Playwright waits 30 s by default, which a page can need while other test files take the CPU time. */
export function patient(page: Page): Page {
  page.setDefaultTimeout(TIMEOUT_MS);
  return page;
}
