/**
 * `npm run picture` takes the screenshot that the README links to, in headless Chromium: the front page of the last generated study
 * guide, down to the second row of questions.
 * To choose another page or section, run `npm run picture -- FILE#ID`.
 * The language button needs a Chinese font, such as fonts-noto-cjk.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';

const REPORTS = resolve(import.meta.dirname, '../../reports');
const [file = '', id = ''] = (process.argv[2] ?? join(REPORTS, 'out/index.html')).split('#');
if (chromiumPath === undefined)
  throw new Error('Chromium was not found. Run CHROMIUM=/path/to/chromium npm run picture');
if (!existsSync(file)) throw new Error(`${file} does not exist. Run npm run labs first`);
const browser = await launchChromium();
try {
  const page = await browser.newPage({
    viewport: { width: 1100, height: 1020 },
    deviceScaleFactor: 1.5,
    colorScheme: 'light',
    locale: 'en-US',
    reducedMotion: 'reduce',
  });
  await page.goto(`${pathToFileURL(resolve(file)).href}#${id}`);
  if (id === '') {
    const { y, height } = (await page.locator('.on .cards li').nth(3).boundingBox())!;
    await page.setViewportSize({ width: 1100, height: Math.floor(y + height) + 8 });
  } else await page.waitForTimeout(500);
  await page.screenshot({ path: join(REPORTS, 'sample/page.png') });
} finally {
  await browser.close();
}
console.log('Wrote reports/sample/page.png');
