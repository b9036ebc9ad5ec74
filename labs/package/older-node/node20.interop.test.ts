/**
 * A checkout runs on a newer Node.js than the package may. This test compiles the shipped sources against the types of
 * Node 20 and ES2023, so an API that Node 20 lacks is a compile error.
 *
 * To fix an error, avoid the API or add a fallback to this directory. `globals.ts` is not an option for the library.
 *
 * @usesEveryFile
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { QUICK_TSC } from '../types.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const MODULES = join(import.meta.dirname, 'modules.d.ts');
const POLYFILLS = join(import.meta.dirname, 'polyfills.d.ts');
/** Runs only in a browser, or only in a checkout. */
const NOT_SHIPPED =
  /^(core\/ports\/browser\/globals|labs\/kit\/mutations\/mutation-loader|labs\/package\/older-node\/module)\.ts/;
/** `module.ts` provides it. The types of `node:module` cannot be augmented. */
const PROVIDED = /has no exported member 'flushCompileCache'/;

mkdirSync(join(ROOT, 'node_modules/.cache'), { recursive: true });
const directory = mkdtempSync(join(ROOT, 'node_modules/.cache/node20-'));
symlinkSync(join(ROOT, 'node_modules/node20-types'), join(directory, 'node'), 'junction');
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Returns the compile errors, one per line. */
async function compile(name: string, sources: object, canary: string): Promise<string[]> {
  const config = join(directory, `${name}.json`);
  writeFileSync(join(directory, `${name}.mts`), canary);
  const compilerOptions = { target: 'es2023', lib: ['es2023'], typeRoots: [directory] };
  writeFileSync(config, JSON.stringify({ extends: join(ROOT, 'tsconfig.json'), compilerOptions, ...sources }));
  const args = [join(ROOT, 'node_modules/typescript/bin/tsc'), ...QUICK_TSC.flags, '--pretty', 'false', '-p', config];
  const env = { ...process.env, ...QUICK_TSC.env };
  const output = await new Promise<string>((done) => {
    execFile(process.execPath, args, { cwd: ROOT, env }, (_error, stdout, stderr) => done(stdout + stderr));
  });
  return output.split('\n').filter((line) => /^\S/.test(line) && !NOT_SHIPPED.test(line) && !PROVIDED.test(line));
}

/** Each line of a canary must fail. That shows that no dependency has brought in newer types. */
function expectOnlyCanaryErrors(errors: readonly string[], canary: readonly string[]): void {
  const lineOf = (error: string): string | undefined => /node20-\w+\/\w+\.mts\((\d+),/.exec(error)?.[1];
  expect(errors.filter((error) => lineOf(error) === undefined)).toEqual([]);
  expect(new Set(errors.map(lineOf)).size).toBe(canary.length);
}

const NEWER = [
  "import { globSync } from 'node:fs';",
  'Array.fromAsync([]);',
  'Object.groupBy([], String);',
  'new Map().keys().toArray();',
  'Promise.try(() => 1);',
  'process.threadCpuUsage();',
];
const POLYFILLED = ['Map.groupBy([], String);', 'Promise.withResolvers();', 'new Set().union(new Set());'];

test('the library type-checks against the APIs of Node 20 without polyfills', async () => {
  const canary = [...NEWER, ...POLYFILLED];
  const files = [join(ROOT, 'labs/package/index.ts'), MODULES, 'library.mts'];
  expectOnlyCanaryErrors(await compile('library', { files, include: [] }, canary.join('\n')), canary);
});

test('the CLI, child processes and worker threads type-check against the APIs of Node 20 plus the bundled polyfills', async () => {
  const sources = {
    files: [MODULES, POLYFILLS, 'programs.mts'],
    include: ['core', 'labs', 'bench', 'reports'].map((name) => join(ROOT, name)),
    exclude: [
      ...['node_modules', '*.test.ts', 'test', 'contract', 'examples'].map((name) => join(ROOT, '**', name)),
      ...['reports/out', 'reports/cluster-view', 'labs/console/page', 'labs/study/*/page'].map((path) =>
        join(ROOT, path),
      ),
    ],
  };
  expectOnlyCanaryErrors(await compile('programs', sources, NEWER.join('\n')), NEWER);
});
