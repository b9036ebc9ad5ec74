// The files that mqlab reads back: as people save them, damaged, or huge.
import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { sealedText } from '../check/service/saved/format.ts';
import type { SavedHistory } from '../check/service/saved/saved-history.ts';
import { directoryFor } from '../check/service/test/checks.ts';
import { judgmentOf } from './check-judge.ts';

const RELEASED = readFileSync(
  join(import.meta.dirname, 'test/upgrade/check-f02b1aa8/rabbitmq-fail-history.json'),
  'utf8',
);
const SEALED = sealedText(JSON.parse(RELEASED));
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
const reversed = (_: string, value: unknown): unknown =>
  value?.constructor === Object ? Object.fromEntries(Object.entries(value).reverse()) : value;

function fileWith(context: TestContext, content: string | Buffer): string {
  const path = join(directoryFor(context), 'saved.json');
  writeFileSync(path, content);
  return path;
}

test.for<[string, (text: string) => string | Buffer]>([
  ['with a BOM and CRLF', (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`],
  ['as UTF-16LE', utf16],
  ['as UTF-16BE', (text) => utf16(text).swap16()],
  ['indented, with its keys in another order', (text) => JSON.stringify(JSON.parse(text), reversed, 4)],
])('a history that was saved %s gives the same result', ([, save], context) => {
  const expected = judgmentOf(fileWith(context, RELEASED));
  for (const text of [RELEASED, SEALED]) expect(judgmentOf(fileWith(context, save(text)))).toEqual(expected);
});

test.for([
  [
    'edited',
    SEALED.replace('"reproduced":3', '"reproduced":2'),
    /saved\.json is damaged: .* remove the field "digest"/,
  ],
  ['deeply nested', RELEASED.replace('"warnings":[]', `"warnings":${'['.repeat(1e5)}${']'.repeat(1e5)}`), /nested/],
  ['full of values', RELEASED.replace('"warnings":[]', `"warnings":[${'0,'.repeat(8e6)}0]`), /more than .* values/],
  [
    'out of range',
    RELEASED.replace(/"atMs":[\d.]+/, '"atMs":1e999'),
    /saved\.json is damaged at runs\.0\.events\.0\.atMs/,
  ],
] as const)('a history that is %s is rejected', ([, text, message], context) => {
  expect(() => judgmentOf(fileWith(context, text))).toThrow(message);
});

test('a history that takes too long to judge is rejected', (context) => {
  const saved: SavedHistory = JSON.parse(RELEASED);
  const long = JSON.stringify({ ...saved, runs: Array(1000).fill(saved.runs[0]) });
  expect(() => judgmentOf(fileWith(context, long), undefined, {}, 1)).toThrow(/saved\.json could not be judged within/);
});

test.concurrent.for([
  [['--expect', 'at-least-once', '--json'], 0, /"effects":\[\{.*"expected":"at-least-once"/],
  [['--ignore', 'payments'], 2, /--ignore payments: there is no such effect. The service writes to \w+/],
] as const)('--judge with %j exits with %i', async ([flags, code, output], { expect }) => {
  const file = join(import.meta.dirname, 'test/upgrade/check-f02b1aa8/kafka-pass-history.json');
  const result = await new Promise((resolve) =>
    execFile(
      process.execPath,
      [join(import.meta.dirname, 'main.ts'), 'check', '--judge', file, ...flags],
      (error, ...texts) => resolve([error?.code ?? 0, texts.join('')]),
    ),
  );
  expect(result).toEqual([code, expect.stringMatching(output)]);
});

test('a directory, a pipe or a device is not opened', (context) => {
  const directory = directoryFor(context);
  const paths = [directory, join(fileWith(context, ''), 'below')];
  if (process.platform !== 'win32') {
    execFileSync('mkfifo', [join(directory, 'pipe')]);
    paths.push(join(directory, 'pipe'), '/dev/zero');
  }
  for (const path of paths) expect(() => judgmentOf(path)).toThrow(`${path} is not a file`);
});

test.concurrent.for([
  ['huge.json', 'check --judge huge.json'],
  ['mqlab.yaml', 'check'],
  ['mqlab/check-787b9e81.json', 'check --replay mqc1.787b9e81.bm9uZQ'],
  ['mqlab-reports/check-history.json', 'check --topic a --effects-http -- app'],
  ['exercise.json', 'exercise hint'],
  ['huge.json', 'capacity --ingress 1MB/s --measured huge.json'],
] as const)('a %s of 600 MB makes "mqlab %s" exit with 2', async ([name, command], context) => {
  const cwd = directoryFor(context);
  mkdirSync(dirname(join(cwd, name)), { recursive: true });
  writeFileSync(join(cwd, name), '');
  truncateSync(join(cwd, name), 600e6);
  const args = [join(import.meta.dirname, 'main.ts'), ...command.split(' ')];
  const result = await new Promise((resolve) =>
    execFile(process.execPath, args, { cwd, env: { ...process.env, XDG_CACHE_HOME: cwd } }, (error, stdout, stderr) =>
      resolve({ code: error?.code, stdout, stderr }),
    ),
  );
  context.expect(result).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(join(name)) });
});
