/**
 * Makes the engine: one script with the broker, the client, the labs and the programs that run in the page, the view of a cluster, and the files that they read.
 *
 * As bytes: a line of JSON with the files' paths and lengths, then the files, all of it compressed by gzip. The script is the first of them.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { standIns } from '@mqlab/core/ports/browser/stand-ins.ts';
import { rolldown } from 'rolldown';
import { packageFolder } from '../../kit/package-folder.ts';
import { labNames } from '../../kit/registry.ts';
import { readManifest } from '../../kit/release.ts';

const TOP = resolve(import.meta.dirname, '../../..');
const ENTRY = '\0engine';
/** Of others: versions that a run names, records, SQLite. */
const CARRIED = [
  'kafkajs/package.json',
  '@platformatic/kafka/package.json',
  'vega-datasets/package.json',
  'vega-datasets/data/flights-20k.json',
  'node-sqlite3-wasm/dist/node-sqlite3-wasm.wasm',
];
/** Real processes and foreign clients stay where they can run. */
const ABSENT =
  /^(?:koffi|snappy|lz4-napi|rolldown|piscina|commander|ioredis|pg|kafkajs|@platformatic\/kafka|csv-parse|hdr-histogram-js|asn1js|pkijs|node-forge)(?:\/|$)|\/(?:local|external)-target\.ts$/;

/** `modules` gets the paths of all that is in it: others' licences ask for that. */
export async function bundleEngine(modules = new Set<string>()): Promise<Buffer> {
  const files: [path: string, bytes: Buffer][] = [
    ['engine.js', Buffer.from(await bundleScript(modules))],
    ['view.js', Buffer.from(await bundleView())],
    ['/labs/package.json', Buffer.from(JSON.stringify(readManifest()))],
    ...CARRIED.map((path): [string, Buffer] => {
      const [, name = '', rest = ''] = /^((?:@[^/]+\/)?[^/]+)\/(.*)$/.exec(path) ?? [];
      return [`/packages/${path}`, readFileSync(join(packageFolder(name), rest))];
    }),
  ];
  const head = JSON.stringify(files.map(([path, bytes]) => [path, bytes.length]));
  return promisify(gzip)(Buffer.concat([Buffer.from(`${head}\n`), ...files.map(([, bytes]) => bytes)]), { level: 9 });
}

async function bundleScript(modules: Set<string>): Promise<string> {
  const from = (path: string): string => JSON.stringify(join(TOP, path));
  const table = labNames().map(
    (name) => `${JSON.stringify(name)}: () => import(${from(`labs/catalog/${name}/lab.ts`)})`,
  );
  const entry = `import ${from('core/ports/browser/globals.ts')};
import { work } from ${from('labs/playground/engine/worker.ts')};
work({ ${table.join(', ')} });`;
  const bundle = await rolldown({
    cwd: TOP,
    input: ENTRY,
    platform: 'browser',
    shimMissingExports: true,
    plugins: [
      {
        name: 'entry',
        resolveId: (source) => (source === ENTRY ? ENTRY : null),
        load: (id) => (id === ENTRY ? entry : null),
      },
      standIns({ top: TOP, modules: { 'node:sqlite': join(import.meta.dirname, 'sqlite.ts') }, isAbsent }),
    ],
    // Absent modules have no exports to find, and programs that nobody can start there ask for places that they have not.
    onLog: (level, log, handler) => {
      if (log.code !== 'SHIMMED_EXPORT' && log.code !== 'EMPTY_IMPORT_META') handler(level, log);
    },
  });
  const { output } = await bundle.generate({ format: 'iife', codeSplitting: false, comments: false, minify: true });
  for (const id of output[0].moduleIds) modules.add(id);
  return output[0].code;
}

/** What the page shows of a cluster: a script whose `view` the page takes. */
async function bundleView(): Promise<string> {
  const bundle = await rolldown({ cwd: TOP, input: join(TOP, 'reports/cluster-view/entry.ts'), platform: 'browser' });
  const { output } = await bundle.generate({ format: 'iife', name: 'view', comments: false, minify: true });
  return output[0].code;
}

/** Figures are not taken in a browser: labs load them, and what they simulate for them, when they are asked. */
function isAbsent(source: string, importer: string, isDynamic: boolean): boolean {
  return ABSENT.test(source) || (isDynamic && /^labs\/catalog\/[\w-]+\/lab\.ts$/.test(importer));
}
