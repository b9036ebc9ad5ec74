/**
 * Runs `npm ci` in a checkout, and says so on stderr.
 *
 * Invariant: npm's record of the installed packages is absent until the install is complete, so the next run repairs an
 * interrupted one.
 */
import { lstatSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitLike, runChild } from './child.js';
import { recordOf, whyInstall } from './installed.js';

/** These flags override `NODE_ENV=production`, `npm start --silent` and the like. */
const NPM_CI = ['ci', '--include=dev', '--include=optional', '--loglevel=error'];
const HEARTBEAT_MS = 500;
/** A lock that has not been touched for this long belongs to a process that was killed. */
const LOCK_MS_MAX = 5_000;

const say = (text) => process.stderr.write(`mqlab: ${text}\n`);

/** Exits if the dependencies cannot be installed. */
export async function install(top) {
  const unlock = await lock(join(top, '.installing'));
  const reason = whyInstall(top);
  if (reason !== null) await npmCi(top, reason);
  unlock();
}

async function npmCi(top, reason) {
  if (lstatSync(join(top, 'node_modules'), { throwIfNoEntry: false })?.isSymbolicLink())
    fail(`${reason}. node_modules is a link, and "npm ci" would empty its target. Remove the link, or install there.`);
  say(`installing the locked dependencies with "npm ci", because ${reason}`);
  rmSync(recordOf(top), { force: true });
  const ended = await runNpm(top);
  if (ended.signal) exitLike(ended);
  if (ended.error !== undefined) fail(`cannot start npm: ${ended.error.message}`);
  if (ended.code !== 0) {
    fail(
      `"npm ci" failed with exit code ${ended.code}, so nothing has run. npm's error is above.\n` +
        'The install needs a connection to the npm registry (see "npm ping"). Run the same command to try again.',
    );
  }
  const missing = whyInstall(top);
  if (missing !== null)
    fail(`"npm ci" has finished, but ${missing}. Check that npm's setting ignore-scripts is false, and try again.`);
}

function runNpm(top) {
  // npm must not run on the Node.js in node_modules, which it deletes.
  const name = Object.keys(process.env).find((each) => each.toUpperCase() === 'PATH') ?? 'PATH';
  const directories = (process.env[name] ?? '')
    .split(delimiter)
    .filter((each) => !each.startsWith(join(top, 'node_modules')));
  const options = { cwd: top, env: { ...process.env, [name]: directories.join(delimiter) }, stdio: ['ignore', 2, 2] };
  // On Windows, npm is a batch file.
  if (process.platform === 'win32') return runChild(`npm ${NPM_CI.join(' ')}`, [], { ...options, shell: true });
  return runChild('npm', NPM_CI, options);
}

/** Keeps `npm start` and `npm test` in two terminals from deleting each other's install. Returns the release. */
async function lock(path) {
  for (let tries = 0; !create(path); tries++) {
    if (tries === 0) say('waiting for another install in this checkout');
    const held = statSync(path, { throwIfNoEntry: false });
    if (held !== undefined && Math.abs(Date.now() - held.mtimeMs) > LOCK_MS_MAX) rmSync(path, { force: true });
    else await sleep(HEARTBEAT_MS);
  }
  const heartbeat = setInterval(() => writeFileSync(path, String(process.pid)), HEARTBEAT_MS);
  const unlock = () => {
    clearInterval(heartbeat);
    process.off('exit', unlock);
    rmSync(path, { force: true });
  };
  process.on('exit', unlock);
  return unlock;
}

function create(path) {
  try {
    writeFileSync(path, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') fail(`cannot install the dependencies in this checkout: ${error.message}`);
    return false;
  }
}

function fail(text) {
  say(text);
  process.exit(1);
}
