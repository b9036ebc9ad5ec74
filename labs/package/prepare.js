/**
 * npm's `prepare` script. It builds `dist/` for `npm pack`, an install from git, or a link from another project. It is
 * plain JavaScript, so that Node 20 can run it.
 *
 * An install in the checkout itself skips the build, because everything there runs from source. An install from git
 * also runs that first, and npm marks the later packing step with `npm_package_resolved`.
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
