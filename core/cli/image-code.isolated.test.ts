import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';

/** A fake image that prints its arguments, and signals readiness on request. */
const IMAGE = `
const { channel } = require('node:diagnostics_channel');
const work = () => [__filename, typeof module.exports, process.argv.at(-1)].join(' ');
process.stdout.write(work());
if (process.argv.at(-1) === 'ready') channel('mqlab.broker.ready').publish(null);
`;

test('the V8 code cache is written by the first successful start, used by the next, and rebuilt when V8 rejects it', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-image-'));
  try {
    const image = join(directory, 'image.cjs');
    const code = `${image}.code`;
    writeFileSync(image, IMAGE);
    const runner = join(directory, 'run.mjs');
    const module = pathToFileURL(join(import.meta.dirname, 'image-code.ts')).href;
    writeFileSync(runner, `import { runImage } from ${JSON.stringify(module)};\nrunImage(${JSON.stringify(image)});\n`);
    const env = { ...process.env, NODE_OPTIONS: '' };
    const run = (word: string, ...flags: string[]): void => {
      const { stdout, stderr } = spawnSync(process.execPath, [...flags, runner, word], { encoding: 'utf8', env });
      expect([stdout, stderr]).toEqual([`${image} object ${word}`, '']);
    };
    run('failed');
    expect(existsSync(code)).toBe(false);
    run('ready');
    const { ino } = statSync(code);
    run('ready');
    run('ready', '--no-opt');
    expect(statSync(code).ino).toBe(ino);
    const sound = readFileSync(code);
    writeFileSync(code, sound.subarray(0, 40));
    run('ready');
    expect(readFileSync(code).length).toBeGreaterThan(40);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
