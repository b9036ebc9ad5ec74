import { expect, test } from 'vitest';
import { isTest, type SourceFile, sourceFiles } from './source-files.ts';

/** Core must use its ports for time, randomness, files and sockets. Anything else would escape the simulator's seed. */
const FORBIDDEN: readonly (readonly [RegExp, string])[] = [
  [/\bDate\.now\(|\bnew Date\(\s*\)/, 'the wall clock'],
  [/\bperformance\.now\(|\bprocess\.hrtime\b/, 'the monotonic clock'],
  [/\bMath\.random\(|\brandomUUID\(|\brandomBytes\(|\bgetRandomValues\(/, 'randomness'],
  [/\b(?:setTimeout|setInterval|setImmediate)\(|\bscheduler\.wait\(/, 'timers'],
  [
    /from\s*['"]node:(?:fs|fs\/promises|net|tls|dgram|timers|timers\/promises|http|https|dns|child_process|worker_threads|crypto|os)['"]/,
    'the system',
  ],
  [/from\s*['"]koffi['"]/, 'the system'],
];

/** The code that may use the operating system directly. */
const ALLOWED = [
  /^core\/addons\/(?:addons|wasm-file)\.ts$/,
  /^core\/ports\/real\//,
  /^core\/cli\//,
  /^core\/local-cluster\//,
  /^core\/testing\//,
  /^core\/registry\//,
  /^core\/faults\/control\//,
  /^core\/ports\/sim\/turns\.ts$/,
  /^core\/ports\/browser\/globals\.ts$/,
];

/** Hashing has no side effects. */
const HARMLESS =
  /import\s*(?:type\s*)?\{\s*(?:createHash|hash|type Hash)(?:\s*,\s*(?:createHash|hash|type Hash))*\s*\}\s*from\s*['"]node:crypto['"]/g;

function leaks(file: SourceFile): string[] {
  const code = file.text
    .replace(HARMLESS, '')
    .replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' '))
    .replace(/(^|[^:'"`])\/\/.*$/gm, '$1');
  return FORBIDDEN.flatMap(([pattern, what]) =>
    pattern.test(code) ? [`${file.path} reaches ${what}: ${pattern.exec(code)?.[0].trim()}`] : [],
  );
}

test('core code uses clocks, timers, randomness, files and sockets only through the injectable interfaces in core/ports', () => {
  const files = sourceFiles().filter(
    ({ path }) => path.startsWith('core/') && !isTest(path) && !ALLOWED.some((each) => each.test(path)),
  );
  expect(files.flatMap(leaks)).toEqual([]);
});

test('the check for direct system access flags Date.now() and node:fs, and ignores comments and hashing', () => {
  expect(leaks({ path: 'core/log/x.ts', text: 'const now = Date.now();' })).toHaveLength(1);
  expect(leaks({ path: 'core/log/x.ts', text: "import { openSync } from 'node:fs';" })).toHaveLength(1);
  expect(leaks({ path: 'core/log/x.ts', text: '// not Date.now()\n/* nor Math.random() */ const a = 1;' })).toEqual([]);
  expect(leaks({ path: 'core/log/x.ts', text: "import { createHash } from 'node:crypto';" })).toEqual([]);
});
