/**
 * A script that bundles a start image (`start-image.ts`). Its arguments are the directory, and optionally the name and
 * the entry module of a program other than the broker. Addons are loaded at run time.
 */
import { readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { type ImageManifest, type ImageSource, sourceOf } from './start-image.ts';
import { FIXTURE, imageOf, onDemandPlugin } from './start-image-bundle.ts';

const core = resolve(import.meta.dirname, '..');
const folder = process.argv[2]!;
const [program = 'broker', input = join(import.meta.dirname, 'broker-main.ts')] = process.argv.slice(3);

const bundle = await rolldown({
  input,
  platform: 'node',
  external: [FIXTURE],
  plugins: [onDemandPlugin()],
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
const { name: image, code } = imageOf(program, chunk.code);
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
