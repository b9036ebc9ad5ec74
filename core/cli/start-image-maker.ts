/**
 * A script that bundles a start image (`start-image.ts`). Its arguments are the directory, and optionally the name and
 * the entry module of a program other than the broker. Addons are loaded at run time.
 */
import { createHash } from 'node:crypto';
import { readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { type ImageManifest, type ImageSource, sourceOf } from './start-image.ts';

/** Large modules that only TLS and OAuth need. They are loaded when the module that imports them runs. */
const ON_DEMAND = ['asn1js', 'node-forge', 'pkijs', 'node:http', 'node:https', 'node:tls'];
/** Left out, because the launcher does not use the image with the flags that need it. */
const FIXTURE = './broker-fixture.ts';
const LOADER = '\0on-demand:';
const core = resolve(import.meta.dirname, '..');
const folder = process.argv[2]!;
const [program = 'broker', input = join(import.meta.dirname, 'broker-main.ts')] = process.argv.slice(3);

const bundle = await rolldown({
  input,
  platform: 'node',
  external: (source) => source === FIXTURE || (source.startsWith('node:') && !ON_DEMAND.includes(source)),
  // A plain external would be required at the top of the image.
  plugins: [
    {
      name: 'on-demand',
      resolveId: (source, importer) => {
        if (!ON_DEMAND.includes(source)) return null;
        return importer?.startsWith(LOADER) ? { id: source, external: true } : `${LOADER}${source}`;
      },
      load: (id) => (id.startsWith(LOADER) ? `module.exports = require('${id.slice(LOADER.length)}');` : null),
    },
  ],
  // Keep every module, in its normal evaluation order.
  treeshake: false,
});
const { output } = await bundle.generate({ format: 'cjs', codeSplitting: false, comments: false });
const [chunk] = output;
// Sources are stat'ed after bundling, so an edit made during the build is noticed only when that file changes again.
const sources = chunk.moduleIds.flatMap((id): ImageSource[] => {
  const source = id.startsWith('/') || /^[A-Za-z]:/.test(id) ? sourceOf(relative(core, id)) : null;
  return source === null ? [] : [source];
});
// A single character outside Latin-1 would make V8 store the whole source with two bytes per character.
const code = chunk.code.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
const image = `${program}-${createHash('sha256').update(code).digest('hex').slice(0, 16)}.cjs`;
replace(image, code);
replace(`${program}.json`, JSON.stringify({ image, sources } satisfies ImageManifest));
for (const name of readdirSync(folder)) {
  if (name.startsWith(`${program}-`) && !name.startsWith(image)) rmSync(join(folder, name), { force: true });
}

/** Replaces the file atomically. */
function replace(name: string, text: string): void {
  const temporary = join(folder, `${name}.${process.pid}.tmp`);
  writeFileSync(temporary, text);
  renameSync(temporary, join(folder, name));
}
