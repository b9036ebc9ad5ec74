// Runs `run.js` in a small checkout, with a script in the place of npm.
import { spawn } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test, vi } from 'vitest';

const LOCKED = {
  '': {},
  core: { version: '1.0.0' },
  'node_modules/left': { version: '1.0.0' },
  'node_modules/for-another-system': { version: '1.0.0', optional: true },
};
/** Installs in npm's order. `$MODE` makes it fail, stall, or skip the install scripts. */
const NPM = `#!/bin/sh
echo "$@" >> calls
[ "$MODE" = offline ] && { echo 'npm error code ENOTFOUND' >&2; exit 1; }
rm -rf node_modules/*; mkdir -p node_modules/left node_modules/node/bin; echo {} > node_modules/left/package.json
while [ "$MODE" = stall ] && [ ! -e continue ]; do sleep 0.05; done
[ "$MODE" = no-scripts ] || ln -s "${process.execPath}" node_modules/node/bin/node
cp package-lock.json node_modules/.package-lock.json; sed -i.old /for-another/d node_modules/.package-lock.json
echo 'added 1 package'
`;
const INSTALLING = 'mqlab: installing the locked dependencies with "npm ci", because ';

const it = test.extend('checkout', ({ task: _ }, { onCleanup }) => {
  const top = fs.mkdtempSync(join(tmpdir(), 'mqlab first run '));
  onCleanup(() => fs.rmSync(top, { recursive: true }));
  const at = (path: string) => join(top, path);
  const write = (path: string, text: string) => {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), text, { mode: 0o755 });
  };
  const lock = (packages: object) => {
    const lines = Object.entries(packages).map(([path, entry]) => `"${path}": ${JSON.stringify(entry)},`);
    write('package-lock.json', `{ "packages": {\n${lines.join('\n')}\n"labs": {} } }`);
  };
  fs.cpSync(import.meta.dirname, at('labs/package/first-run'), { recursive: true });
  write('package.json', '{ "type": "module" }');
  write('program.js', 'console.log(process.argv.slice(2).join(), process.ppid); process.exitCode = 3;');
  write('bin/npm', NPM);
  lock(LOCKED);
  const start = (MODE = '') => {
    const env = { ...process.env, MODE, PATH: `${at('bin')}:${process.env.PATH}` };
    const args = [at('labs/package/first-run/run.js'), 'program.js', 'a b', '--c'];
    const child = spawn(process.execPath, args, { env, detached: true });
    const printed = { output: '', errors: '' };
    child.stdout.on('data', (text) => (printed.output += text));
    child.stderr.on('data', (text) => (printed.errors += text));
    const ended = new Promise((resolve) => child.on('close', resolve)).then((code) => ({ code, ...printed }));
    return Object.assign(ended, { pid: child.pid!, printed });
  };
  const until = (condition: () => boolean) => vi.waitUntil(condition, { timeout: 120_000 });
  const stall = async () => {
    const running = start('stall');
    await until(() => fs.existsSync(at('node_modules/left/package.json')));
    return { running };
  };
  const installs = () => fs.readFileSync(at('calls'), 'utf8').trim().split('\n').length;
  return { at, write, lock, start, stall, until, installs };
});
const ran = (errors: string) => ({ code: 3, output: expect.stringMatching(/^a b,--c \d+\n$/), errors });
const ranAfterInstall = (reason: string) => ran(`${INSTALLING}${reason}\nadded 1 package\n`);

it('the first run installs and says so, and the next runs the program in its own process', async ({ checkout }) => {
  expect(await checkout.start()).toEqual(ranAfterInstall('nothing is installed yet'));
  checkout.lock({ ...LOCKED, core: { version: '1.1.0' } });
  expect(await checkout.start()).toEqual({ code: 3, output: `a b,--c ${process.pid}\n`, errors: '' });
  expect(fs.existsSync(checkout.at('.installing'))).toBe(false);
});

it('a package that is outdated or deleted is installed again', async ({ checkout }) => {
  await checkout.start();
  checkout.lock({ ...LOCKED, 'node_modules/left': { version: '2.0.0' } });
  expect(await checkout.start()).toEqual(ranAfterInstall('left is 1.0.0 instead of 2.0.0'));
  fs.rmSync(checkout.at('node_modules/left'), { recursive: true });
  expect(await checkout.start()).toEqual(ranAfterInstall('left is missing'));
});

it.for(['SIGINT', 'SIGKILL'])('the next run repairs an install that got %s', async (signal, { checkout }) => {
  await checkout.start();
  fs.rmSync(checkout.at('node_modules/left'), { recursive: true });
  const { running } = await checkout.stall();
  process.kill(-running.pid, signal);
  expect(await running).toMatchObject({ code: signal === 'SIGINT' ? 130 : null, output: '' });
  expect(fs.existsSync(checkout.at('.installing'))).toBe(signal === 'SIGKILL');
  if (signal === 'SIGKILL') fs.utimesSync(checkout.at('.installing'), 0, 0);
  const errors = expect.stringContaining(`${INSTALLING}the last install did not finish\n`);
  expect(await checkout.start()).toEqual(ran(errors));
});

it('a second run waits for the install of the first', async ({ checkout }) => {
  const { running } = await checkout.stall();
  const second = checkout.start();
  await checkout.until(() => second.printed.errors !== '');
  checkout.write('continue', '');
  expect(await second).toEqual(ran('mqlab: waiting for another install in this checkout\n'));
  expect([(await running).code, checkout.installs()]).toEqual([3, 1]);
});

it.for([
  ['offline', /ENOTFOUND\nmqlab: "npm ci" failed with exit code 1, so nothing has run.*\n.*npm registry/],
  ['no-scripts', /but the install script of the package "node" has not run\. .*ignore-scripts/],
] as const)('an install that fails (%s) says what failed, and runs nothing', async ([mode, error], { checkout }) => {
  expect(await checkout.start(mode)).toEqual({ code: 1, output: '', errors: expect.stringMatching(error) });
  expect((await checkout.start()).code).toBe(3);
});

it('a node_modules that links to another directory is left alone', async ({ checkout }) => {
  checkout.write('elsewhere/mine', '');
  fs.symlinkSync(checkout.at('elsewhere'), checkout.at('node_modules'));
  expect(await checkout.start()).toMatchObject({ code: 1, errors: expect.stringContaining('node_modules is a link') });
  expect(fs.readdirSync(checkout.at('elsewhere'))).toEqual(['mine']);
});
