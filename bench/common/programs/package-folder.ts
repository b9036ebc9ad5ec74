/** Locates third-party packages on disk. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
/** Files of third-party packages that the installed package includes. */
const CARRIED = fileURLToPath(new URL('../../../packages/', import.meta.url));

/** The Node.js binary for brokers that labs start: the pinned one if it is installed, otherwise the current one. */
export function runtimePath(): string {
  try {
    const pinned = join(packageFolder('node'), 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
    return existsSync(pinned) ? pinned : process.execPath;
  } catch {
    return process.execPath;
  }
}

/** The directory of a package, even if its `exports` hide its files. */
export function packageFolder(name: string): string {
  for (const folder of [CARRIED, ...(require.resolve.paths(name) ?? [])]) {
    if (existsSync(join(folder, name, 'package.json'))) return join(folder, name);
  }
  throw new Error(`package ${name} is not installed`);
}
