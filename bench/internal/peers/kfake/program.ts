/**
 * Builds and finds the program in `go/`, which runs kfake. It is built with Go's default optimizations, unlike the Go
 * programs of the tests.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Missing } from '../../../common/toolchains/build.ts';
import { buildGo, goSources } from '../../../common/toolchains/go.ts';
import { installDirectory } from '../install-directory.ts';

export const KFAKE_MODULE = fileURLToPath(new URL('go/', import.meta.url));

/** The directory that contains the executable. */
export type KfakeBuild = { readonly directory: string } | Missing;

const buildDirectory = (): string => installDirectory('kfake', goSources(KFAKE_MODULE).join('\0'));

export function installedKfake(): KfakeBuild {
  const directory = buildDirectory();
  return existsSync(directory)
    ? { directory }
    : { missing: 'it is not built. Install Go, then run: npx mqlab bench install kfake' };
}

/** Downloads and builds kfake unless it is installed. */
export async function installKfake(print: (line: string) => void): Promise<void> {
  const directory = buildDirectory();
  if (!existsSync(directory)) print(`Building kfake ${kfakeVersion()} with Go`);
  const failed = await buildGo(KFAKE_MODULE, directory);
  if (failed !== undefined) throw new Error(failed.missing);
  print(`Installed kfake in ${directory}`);
}

/** kfake has no releases, so this is the date and the commit of its pseudo-version. */
export function kfakeVersion(): string {
  const [, date, commit] = /kfake v0\.0\.0-(\d{8})\d+-(\w{7})/.exec(
    readFileSync(join(KFAKE_MODULE, 'go.mod'), 'utf8'),
  )!;
  return `${date}-${commit}`;
}
