/** Every lab that runs in the simulator must produce the same history in a browser as on the command line. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { chromiumPath, launchChromium } from '@mqlab/reports/page/chromium.ts';
import { patient } from '@mqlab/reports/test/patient-page.ts';
import { expect, test } from 'vitest';
import { enginePack } from './engine.ts';
import type { Runs } from './test/runs.ts';

const program = fileURLToPath(new URL('./test/runs.ts', import.meta.url));
const runs = promisify(execFile)(process.execPath, [program], { maxBuffer: 2 ** 24 }).then(
  ({ stdout }) => JSON.parse(stdout) as Runs,
);

test('every alternative that a study question lets the reader choose runs in the simulator, and changes the result', async () => {
  const { ways, problems } = await runs;
  expect(problems).toEqual([]);
  expect(ways).toBeGreaterThan(20);
});

test.skipIf(chromiumPath === undefined)(
  'a replay token gives the same history in Node.js and in a browser',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'mqlab-engine-'));
    const problems: string[] = [];
    const browser = await launchChromium();
    try {
      const [{ histories: known }, pack] = await Promise.all([runs, enginePack((problem) => problems.push(problem))]);
      expect(known.length).toBeGreaterThan(12);
      const script = readFileSync(new URL('../../../../reports/page/script/engine.js', import.meta.url), 'utf8');
      const file = join(directory, 'page.html');
      writeFileSync(
        file,
        `<script type="text/plain" id="engine">${pack?.toString('base64')}</script><script>${script}</script>`,
      );
      const page = patient(await browser.newPage());
      page.on('pageerror', (error) => problems.push(String(error)));
      await page.goto(pathToFileURL(file).href);
      const hashes = await page.evaluate(`new Promise(async (resolve, reject) => {
      const tokens = ${JSON.stringify(known.map(({ token }) => token))};
      const hashes = [];
      const onMessage = ({ historyHash, why }) => hashes.push(historyHash ?? why) === tokens.length && resolve(hashes);
      const lab = await engine.start('lab', { onMessage, onError: reject });
      tokens.forEach((token, id) => lab.post({ kind: 'replay', id, token }));
    })`);
      expect(known.map(({ name }, at) => [name, (hashes as string[])[at]])).toEqual(
        known.map(({ name, historyHash }) => [name, historyHash]),
      );
      expect(problems).toEqual([]);
    } finally {
      await browser.close();
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
