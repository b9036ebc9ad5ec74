// The page shows the progress that release a9d78c53 saved in the browser.
// core/test/upgrade/README.md describes the fixtures.

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { microRun } from '@mqlab/reports/test/fixture.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import { expect, test } from 'vitest';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { writeReports } from '../../write-reports.ts';
import { read } from './fixtures.ts';
import { progressShown } from './page-progress.ts';

test.skipIf(chromiumPath === undefined)('the study path, the quiz and the challenges resume', async (context) => {
  const out = directoryFor(context);
  const { storage, shown } = read('page-a9d78c53/progress.json');
  const [browser] = await Promise.all([launchChromium(), writeReports(out, { runs: [microRun] })]);
  context.onTestFinished(() => browser.close());
  const page = patient(await browser.newPage({ locale: 'en-US' }));
  await page.addInitScript(`if (localStorage.length === 0) Object.assign(localStorage, ${JSON.stringify(storage)})`);
  // A round starts with the missed card, `consume-once.1`. That release started with the least known topic.
  const firstCard = '发邮件这类外部操作怎么去重？';
  expect(await progressShown(page, pathToFileURL(join(out, 'index.html')).href)).toEqual({ ...shown, firstCard });
});
