/**
 * npm's `prepare`: builds `dist/` when a package is made of this checkout (`npm pack`, an install from git), or another project links its folder. Plain JavaScript:
 * any Node from 20 on can read it.
 *
 * Invariant: who installs or starts the checkout itself waits for no build, since everything there runs from source. An install from git does that too, in its clone,
 * before it packs: npm says that it packs by `npm_package_resolved`.
 */
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const { npm_command: command, npm_package_resolved: packed = 'null', INIT_CWD: asked = '' } = process.env;
const top = fileURLToPath(new URL('../..', import.meta.url));
const isCheckout = command === 'ci' || command === 'exec' || (command === 'install' && resolve(asked) === resolve(top));

if (packed !== 'null' || !isCheckout) {
  const manifest = createRequire(import.meta.url).resolve('node/package.json');
  const runtime = join(dirname(manifest), 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
  const build = fileURLToPath(new URL('build.ts', import.meta.url));
  const { status, error } = spawnSync(runtime, [build], { stdio: 'inherit' });
  if (error !== undefined) console.error(`mqlab: the build needs the Node.js runtime ${runtime}: ${error.message}`);
  process.exitCode = status ?? 1;
}
