/**
 * Builds `dist/`: the compiled JavaScript, the type declarations and the data files of the `mqlab` package.
 *
 * Invariant: a module finds its files at the same relative path as in the checkout (`places.ts`). Third-party code is
 * bundled, except native modules. The directory is replaced as a whole.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { readManifest } from '@mqlab/bench/common/measure/release.ts';
import { renderReports } from '@mqlab/reports/build.ts';
import { SHIPPED_PLOTS, savePlots } from '@mqlab/reports/charts/plot-cache.ts';
import { loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { type OutputOptions, type RolldownOptions, rolldown } from 'rolldown';
import { phrasesInSources, SHIPPED_PHRASES } from '../check/service/secrets/phrasebook.ts';
import { bundlePage } from '../console/bundle-page.ts';
import { SHIPPED_SCRIPT } from '../console/page-files.ts';
import { labNames } from '../kit/catalog/directories.ts';
import { bundleEditor, bundleEngine } from '../study/playground/engine/bundle.ts';
import { SHIPPED } from '../study/playground/engine/engine.ts';
import { licencesOf } from './licences.ts';
import { objectSpreadPlugin } from './older-node/object-spread.ts';
import { OTHERS, placesPlugin } from './places.ts';
import { writeImages } from './start-image/write-images.ts';
import { writeTypes } from './types.ts';

const TOP = resolve(import.meta.dirname, '../..');
const DIST = join(TOP, 'dist');
const PACKAGES = ['core', 'labs', 'bench', 'reports'];
/** The module whose exports are the package's public API. */
const FACE = join(import.meta.dirname, 'index.ts');
const SKIPPED = new Set([
  'node_modules',
  'test',
  'testing',
  'sample',
  'out',
  'fixtures',
  'package',
  'examples',
  'data',
]);
const LAB_SOURCE = /\/catalog\/[\w-]+\/(lab|variants|parameters|variants\/[\w-]+)\.ts$/;
/** Data files of third-party packages that are read at run time. */
const DATA = [
  '@bokuweb/zstd-wasm/dist/common/zstd.wasm',
  '@platformatic/wasm-utils/dist/native.wasm',
  'vega-datasets/data/flights-20k.json',
  'node-sqlite3-wasm/dist/node-sqlite3-wasm.js',
  'node-sqlite3-wasm/dist/node-sqlite3-wasm.wasm',
];
/** Third-party packages whose version appears in reports, or whose files are read. */
const VERSIONED = ['kafkajs', '@platformatic/kafka', 'vega-datasets', 'node-sqlite3-wasm'];

const manifest = JSON.parse(readFileSync(join(TOP, 'package.json'), 'utf8')) as {
  version: string;
  dependencies: Record<string, string>;
};
const native = Object.keys(manifest.dependencies);
const require = createRequire(import.meta.url);

/** The installed package has no git repository, so record the commit now. */
const { commit } = readManifest();
const began = performance.now();
/** Build outside the checkout's visible files. */
const made = join(TOP, 'node_modules', '.cache', `mqlab-dist-${process.pid}`);
rmSync(made, { recursive: true, force: true });
const modules = new Set<string>();

const common = {
  cwd: TOP,
  platform: 'node',
  external: native,
  transform: { target: 'node20' },
  // Ignore warnings about third-party code.
  onLog: (level, log, handler) => {
    if (level !== 'warn' || !log.message.includes('node_modules')) handler(level, log);
  },
} satisfies RolldownOptions;
const output: OutputOptions = { dir: made, comments: false };

const programs: Record<string, string> = {
  main: join(TOP, 'labs/cli/main.ts'),
  'core/cli/broker-main': join(TOP, 'core/cli/broker-main.ts'),
  'labs/cli/lab-file-process': join(TOP, 'labs/cli/lab-file-process.ts'),
};
for (const path of labNames().map((name) => `labs/catalog/${name}/measure`))
  if (existsSync(join(TOP, `${path}.ts`))) programs[path] = join(TOP, `${path}.ts`);
// CI grades the course's solutions with these.
for (const name of ['grade/grader', 'sources', 'toolchains'])
  programs[`labs/study/course/${name}`] = join(TOP, 'labs/study/course', `${name}.ts`);
const tool = await rolldown({
  ...common,
  input: programs,
  plugins: [placesPlugin(TOP, 'esm', modules), objectSpreadPlugin],
});
await tool.write({
  ...output,
  format: 'esm',
  entryFileNames: '[name].js',
  chunkFileNames: 'chunks/[name]-[hash].js',
  // One minified chunk per third-party package.
  codeSplitting: { groups: [{ debugName: 'others', name: packageOf, test: /node_modules/ }] },
});

await writeImages({ top: TOP, dist: made, options: common, modules });

// One CommonJS file serves both `import` and `require`, because test runners use either.
const face = await rolldown({
  ...common,
  input: { index: FACE },
  plugins: [placesPlugin(TOP, 'cjs', modules), objectSpreadPlugin],
});
const { output: written } = await face.write({
  ...output,
  format: 'cjs',
  codeSplitting: false,
  entryFileNames: 'index.cjs',
});
const names = written[0].exports.filter((name) => name !== 'default').join(', ');
writeFileSync(join(made, 'index.js'), `import face from './index.cjs';\nexport const { ${names} } = face;\n`);

for (const each of PACKAGES) {
  copyFiles(join(TOP, each), join(made, each));
  const { version, config } = JSON.parse(readFileSync(join(TOP, each, 'package.json'), 'utf8'));
  const text = JSON.stringify({ name: `@mqlab/${each}`, version, type: 'module', commit, config });
  writeFileSync(join(folder(join(made, each)), 'package.json'), text);
}
for (const name of VERSIONED) {
  const { version } = JSON.parse(readFileSync(join(folderOf(name), 'package.json'), 'utf8')) as { version: string };
  writeFileSync(join(folder(join(made, 'packages', name)), 'package.json'), JSON.stringify({ name, version }));
}
for (const path of DATA) {
  if (path.endsWith('.wasm')) modules.add(join(TOP, 'node_modules', path));
  cpSync(join(TOP, 'node_modules', path), join(folder(join(made, 'packages', dirname(path))), basename(path)));
}
folder(join(made, dirname(SHIPPED.bundleEngine)));
writeFileSync(join(made, SHIPPED.bundleEngine), await bundleEngine(modules));
writeFileSync(join(made, SHIPPED.bundleEditor), await bundleEditor(modules));
writeFileSync(join(folder(join(made, dirname(SHIPPED_SCRIPT))), basename(SHIPPED_SCRIPT)), await bundlePage(modules));
writeFileSync(
  join(folder(join(made, dirname(SHIPPED_PHRASES))), basename(SHIPPED_PHRASES)),
  phrasesInSources().join('\n'),
);
renderReports([], { questions: loadQuestions() });
savePlots(join(made, relative(TOP, SHIPPED_PLOTS)), null);
writeFileSync(join(made, 'LICENCES.txt'), licencesOf(modules));
writeTypes(FACE, TOP, made);

rmSync(DIST, { recursive: true, force: true });
renameSync(made, DIST);
console.log(`Built dist/ in ${((performance.now() - began) / 1000).toFixed(1)} s`);

function packageOf(id: string): string | null {
  const found = /^.*\/node_modules\/(?:@([^/]+)\/)?([^/]+)\//.exec(id.replaceAll('\\', '/'));
  return found === null ? null : `${OTHERS}${found[1] === undefined ? '' : `${found[1]}-`}${found[2]}`;
}

/** Copies the data files, and the sources that reports quote. */
function copyFiles(from: string, to: string): void {
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const path = join(from, entry.name);
    if (entry.isDirectory()) {
      if (!SKIPPED.has(entry.name)) copyFiles(path, join(to, entry.name));
    } else if (isRead(entry.name, path)) {
      cpSync(path, join(folder(to), entry.name));
    }
  }
}

function isRead(name: string, path: string): boolean {
  if (name.endsWith('.test.ts') || name.endsWith('.tsx') || name === 'package.json') return false;
  // A lab file is compiled when it runs, as a user's is.
  if (LAB_SOURCE.test(path.replaceAll('\\', '/'))) return true;
  if (name.endsWith('.ts')) return readFileSync(path, 'utf8').includes('// #excerpt ');
  // READMEs are not read at run time.
  if (name.endsWith('.md')) return !/^[A-Z-]+\.md$/.test(name);
  return !name.startsWith('golden-');
}

function folder(path: string): string {
  mkdirSync(path, { recursive: true });
  return path;
}

function folderOf(name: string): string {
  const found = (require.resolve.paths(name) ?? []).map((folder) => join(folder, name)).find(existsSync);
  if (found === undefined) throw new Error(`package ${name} is not installed`);
  return found;
}
