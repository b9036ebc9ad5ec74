import { spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { lockFile } from './file-lock.ts';

let directory: string;
beforeAll(() => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'mqlab-lock-'));
});
afterAll(() => fs.rmSync(directory, { recursive: true, force: true }));

for (const [name, system] of [
  ['record locks', undefined],
  ['pid files', null],
] as const) {
  test(`${name}: another process's file lock is detected with and without the addon, and is released when that process is killed`, async () => {
    const file = path.join(directory, `${name.replace(' ', '-')}.lock`);
    const module = new URL('./file-lock.ts', import.meta.url).href;
    const script = `
      const { lockFile } = await import(${JSON.stringify(module)});
      const lock = lockFile(${JSON.stringify(file)}, ${system === null ? 'null' : 'undefined'});
      console.log(lock === null ? 'refused' : 'held');
      setInterval(() => {}, 1000);`;
    const holder = spawn(process.execPath, ['--input-type=module', '-e', script], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    try {
      const output = await new Promise<string>((resolve) =>
        holder.stdout.once('data', (data) => resolve(String(data))),
      );
      expect(output.trim()).toBe('held');
      expect([lockFile(file), lockFile(file, null)]).toEqual([null, null]);
    } finally {
      const gone = new Promise((resolve) => holder.once('exit', resolve));
      holder.kill('SIGKILL');
      await gone;
    }
    const lock = lockFile(file, system);
    expect(lock).not.toBeNull();
    expect(lockFile(file, system)).toBeNull();
    lock!.release();
  });
}

test('a pid file with the pid of this process is respected, because its holder may be in another container', () => {
  const file = path.join(directory, 'restarted.lock');
  fs.writeFileSync(`${file}.pid`, String(process.pid));
  expect([lockFile(file), lockFile(file, null)]).toEqual([null, null]);
  expect(fs.existsSync(`${file}.pid`)).toBe(true);
});

test('a pid file that cannot be read is respected', () => {
  const file = path.join(directory, 'unreadable.lock');
  // Unlike a missing permission, this also stops root.
  fs.mkdirSync(`${file}.pid`);
  expect([lockFile(file), lockFile(file, null)]).toEqual([null, null]);
});
