/**
 * `npm start` and the test scripts: runs a module of the checkout with the arguments after it. If the dependencies are
 * missing or outdated, it installs them first. This directory is plain JavaScript without dependencies, so that Node 20
 * can run it in a fresh clone.
 */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runtimeOf, whyInstall } from './installed.js';

const top = fileURLToPath(new URL('../../..', import.meta.url));
const [path, ...args] = process.argv.slice(2);
const program = join(top, path);

const isInstalled = whyInstall(top) === null;
if (!isInstalled) await (await import('./install.js')).install(top);
// npm puts the pinned runtime first on the PATH. So once it is installed, this is that runtime, and no time is lost.
if (isInstalled && realpathSync(process.execPath) === realpathSync(runtimeOf(top))) {
  process.argv.splice(1, 2, program);
  await import(pathToFileURL(program).href);
} else {
  const { exitLike, runChild } = await import('./child.js');
  exitLike(await runChild(runtimeOf(top), [program, ...args], { stdio: 'inherit' }));
}
