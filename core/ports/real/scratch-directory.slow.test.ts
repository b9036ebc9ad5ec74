import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const MODULE = JSON.stringify(new URL('scratch-directory.ts', import.meta.url));
const FILL = `const directory = scratchDirectory('x'); writeFileSync(directory + '/data', 'bytes'); console.log(directory);`;

/** Runs programs that share a new TMPDIR. */
function machine(flags: readonly string[] = []) {
  const top = fs.mkdtempSync(join(tmpdir(), 'mqlab-scratch-'));
  onTestFinished(() => fs.rmSync(top, { recursive: true }));
  const env = { ...process.env, TMPDIR: top, TEMP: top };
  const argsOf = (body: string): string[] => [
    ...[...flags, '--input-type=module', '-e'],
    `import { writeFileSync } from 'node:fs'; import { abandonedJournals, scratchDirectory } from ${MODULE}; ${body}`,
  ];
  const run = (body = FILL): string => {
    const { stdout, stderr } = spawnSync(process.execPath, argsOf(body), { env, encoding: 'utf8' });
    expect(stderr).toBe('');
    return stdout.trim();
  };
  const start = async () => {
    const child = spawn(process.execPath, argsOf(`${FILL} process.stdin.resume();`), { env });
    onTestFinished(() => void child.kill('SIGKILL'));
    const directory = String(await once(child.stdout, 'data')).trim();
    return { directory, kill: () => child.kill('SIGKILL') && once(child, 'close') };
  };
  return { top, run, start, names: () => fs.readdirSync(top).sort() };
}

test('a scratch directory is deleted when the process calls process.exit()', () => {
  const { run, names, top } = machine();
  expect(run(`${FILL} process.exit(130);`)).toContain(basename(top));
  expect(names()).toEqual([]);
});

test.each([
  ['with the addon', []],
  ['without addons', ['--no-addons']],
])('%s, the next run deletes the directory of a killed process, and not that of a live one', async (_, flags) => {
  const { run, start, names } = machine(flags);
  const [live, killed] = await Promise.all([start(), start()]);
  await killed.kill();
  expect(names()).toHaveLength(2);
  run();
  expect(names()).toEqual([basename(dirname(live.directory))]);
  expect(fs.readdirSync(live.directory)).toEqual(['data']);
});

test('a process that keeps running deletes abandoned directories without waiting for its exit', async () => {
  const { start } = machine();
  const killed = await start();
  await killed.kill();
  await start();
  await expect.poll(() => fs.existsSync(dirname(killed.directory)), { timeout: 60_000 }).toBe(false);
});

test('another thread of the same process does not delete its directory', () => {
  const { run } = machine();
  const thread = `import(${MODULE}).then((module) => module.removeAbandoned())`;
  const body = `const directory = scratchDirectory('x'); const { Worker } = await import('node:worker_threads');
    new Worker(${JSON.stringify(thread)}, { eval: true }).on('exit', () => writeFileSync(directory + '/data', ''));`;
  expect(run(body)).toBe('');
});

test('a copy, a similar name, and the targets of symbolic links are not deleted', async () => {
  const { top, run, start, names } = machine();
  const killed = await start();
  await killed.kill();
  const root = dirname(killed.directory);
  fs.cpSync(root, join(top, 'mqlab-x-copied'), { recursive: true });
  fs.mkdirSync(join(top, 'mqlab-x-AbC123/files'), { recursive: true });
  fs.symlinkSync(join(top, 'mqlab-x-copied'), join(killed.directory, 'link'), 'junction');
  const moved = await (async () => {
    const other = await start();
    await other.kill();
    fs.renameSync(dirname(other.directory), join(top, 'saved'));
    return join(top, 'saved');
  })();
  fs.symlinkSync(moved, join(top, 'mqlab-x-linked'), 'junction');
  run();
  expect(names()).toEqual(['mqlab-x-AbC123', 'mqlab-x-copied', 'mqlab-x-linked', 'saved']);
  for (const name of ['mqlab-x-copied', 'saved']) expect(fs.readdirSync(join(top, name, 'files'))).toEqual(['data']);
});

test("another user's abandoned directory is not deleted", async () => {
  const { run, start, names } = machine();
  await (await start()).kill();
  run(`process.getuid = () => 54321; ${FILL}`);
  expect(names()).toHaveLength(1);
});

test('a journal outlives its process, can be adopted by a later one, and expires after 30 days', () => {
  const { run, names } = machine();
  const journal = run(`console.log(scratchDirectory('journal'));`);
  run();
  expect(run('console.log(...abandonedJournals());')).toBe(journal);
  fs.utimesSync(dirname(journal), 0, 0);
  run();
  expect(names()).toEqual([]);
});
