/**
 * Builds the start images of the package: each program that runs a broker becomes one script, which `starter.ts` runs
 * with a V8 code cache. Node.js 20 has no compile cache, and would compile and link the ES modules at every start.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FIXTURE, imageOf, LIBRARIES, onDemandPlugin } from '@mqlab/core/cli/start-image-bundle.ts';
import { type OutputOptions, type RolldownOptions, rolldown } from 'rolldown';
import { objectSpreadPlugin } from '../older-node/object-spread.ts';
import { placesPlugin } from '../places.ts';

const PROGRAMS = { broker: 'core/cli/broker-main.ts', 'test-node': 'core/testing/test-node.ts' };
const DIRECTORY = 'core/cli';
const SCRIPT: OutputOptions = { format: 'cjs', comments: false };

interface Build {
  /** The checkout. */
  readonly top: string;
  readonly dist: string;
  readonly options: RolldownOptions & { readonly external: string[] };
  /** Receives the bundled modules. */
  readonly modules: Set<string>;
}

/** Writes `core/cli/PROGRAM-start.cjs` for each program, and what it loads. */
export async function writeImages(build: Build): Promise<void> {
  await writeLibraries(build);
  for (const [program, entry] of Object.entries(PROGRAMS)) {
    const image = await writeImage(build, program, entry);
    const starter = await rolldown({
      ...build.options,
      input: join(import.meta.dirname, 'starter.ts'),
      transform: { ...build.options.transform, define: { IMAGE: JSON.stringify(image) } },
    });
    await starter.write({ ...SCRIPT, file: join(build.dist, DIRECTORY, `${program}-start.cjs`) });
  }
}

async function writeLibraries({ top, dist, options }: Build): Promise<void> {
  const input = Object.fromEntries(LIBRARIES.map((name) => [name, name]));
  const libraries = await rolldown({ ...options, cwd: join(top, 'core'), input });
  await libraries.write({
    ...SCRIPT,
    dir: join(dist, DIRECTORY, 'libraries'),
    minify: true,
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
  });
}

/** Returns the file name of the image. */
async function writeImage({ top, dist, options, modules }: Build, program: string, entry: string): Promise<string> {
  const bundle = await rolldown({
    ...options,
    input: join(top, entry),
    external: [...options.external, FIXTURE],
    plugins: [
      onDemandPlugin((library) => `./libraries/${library}.cjs`),
      placesPlugin(top, 'image', modules),
      objectSpreadPlugin,
    ],
  });
  // The directory tells `places.ts` where the image will be.
  const entryFileNames = `${DIRECTORY}/${program}.cjs`;
  const { output } = await bundle.generate({ ...SCRIPT, codeSplitting: false, entryFileNames });
  const { name, code } = imageOf(program, output[0].code);
  writeFileSync(join(dist, DIRECTORY, name), code);
  return name;
}
