/** Launches the system's Chromium for screenshots, measurements and page tests. `CHROMIUM` overrides the path. */
import { existsSync } from 'node:fs';
import { type Browser, type BrowserServer, chromium } from 'playwright-core';

const candidates = [
  process.env.CHROMIUM,
  // The same engine without the browser's user interface, which takes a third of the CPU time of a page test.
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/usr/bin/google-chrome-stable',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  'C:/Program Files/Google/Chrome/Application/chrome.exe',
  'C:/Program Files (x86)/Microsoft/Edge/Application/msedge.exe',
];
export const chromiumPath = candidates.find((path) => path !== undefined && existsSync(path));
if (chromiumPath === undefined)
  console.log(
    'Chromium was not found, so steps that need a browser are skipped. Install Chromium or Chrome, or set CHROMIUM to its path.',
  );

/** Background network requests are disabled. */
const options = {
  executablePath: chromiumPath,
  headless: true,
  args: [
    '--no-sandbox',
    '--disable-gpu',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    '--no-first-run',
  ],
};

export function launchChromium(): Promise<Browser> {
  return chromium.launch(options);
}

/** Launches Chromium as a server, which exposes its process id. */
export function launchChromiumServer(): Promise<BrowserServer> {
  return chromium.launchServer(options);
}
