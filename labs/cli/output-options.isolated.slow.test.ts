/** Gives a path that cannot be written to every option of every command that names a place for its output. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pathOf } from '@mqlab/core/cli/kit/flags.ts';
import { everyCommand, quietProgram } from '@mqlab/core/cli/test/run-program.ts';
import { afterAll, expect, test } from 'vitest';
import { allCommands } from './all-commands.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-output-options-'));
afterAll(() => rmSync(directory, { recursive: true }));
writeFileSync(join(directory, 'file'), 'mine');
symlinkSync(join(directory, 'unmounted'), join(directory, 'link'));

const MAIN = join(import.meta.dirname, 'main.ts');
const SAVED = join(import.meta.dirname, 'test/upgrade/bench-a9d78c53');
const LAB_FILE = join(import.meta.dirname, 'test/upgrade/labs-a9d78c53/p.mjs');
const [TOKEN] = JSON.parse(
  readFileSync(join(import.meta.dirname, '../kit/test/released-tokens.json'), 'utf8'),
).a9d78c53;
const CHECK = ['--isolate', 'false', '--topic', 't', '--', 'true'];
/** The ways to call a command, or one of its options, if it needs more words. */
const CALLS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  check: [CHECK],
  'check --junit': [['--out', directory, ...CHECK]],
  'lab run': [['dedup'], [LAB_FILE], ['backlog', '--sweep', 'factor=1,2']],
  'lab run --history': [
    ['partition-growth', '--replay', TOKEN],
    ['design', '--replay', TOKEN],
  ],
  backlog: [['--records', '1M', '--messages-per-second', '10', '--consumer-ms-per-record', '1']],
  capacity: [
    ['--ingress', '1MB/s'],
    ['--ingress', '1MB/s', '--load-test'],
  ],
  'bench diff': [[SAVED, SAVED]],
};

const calls = everyCommand(await quietProgram(undefined, allCommands)).flatMap((command) => {
  const path = pathOf(command).replace('mqlab ', '');
  const outputs = command.options.filter(
    ({ long, flags, description }) =>
      long === '--out' ||
      (/<file>/.test(flags) && /\bwrit(e|ten)\b/.test(description) && !/written by/.test(description)),
  );
  return outputs.flatMap(({ long }) =>
    (CALLS[`${path} ${long}`] ?? CALLS[path] ?? [[]]).map((words) => ({ path, flag: long!, words })),
  );
});

const cases = calls.map((each, at) => ({ ...each, place: at % 2 === 0 ? 'file/out' : 'link/out' }));

test('the search finds the options', () => {
  expect(cases.map(({ path, flag }) => `${path} ${flag}`)).toEqual(
    expect.arrayContaining(['check --junit', 'lab run --history', 'bench run --out', 'bench goals --out']),
  );
});

test.concurrent.for(cases)(
  '$path $flag fails before any work if its path cannot be written (%#)',
  async ({ path, flag, words, place }, { expect }) => {
    const given = [MAIN, ...path.split(' '), flag, join(directory, place), ...words];
    await expect(promisify(execFile)(process.execPath, given, { timeout: 170_000 })).rejects.toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringMatching(/^mqlab: Cannot write to .*(file|link).*\n$/),
    });
  },
);
