/** Real commands whose native addons are disabled, or throw on load. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { runHere } from '../../cli/test/run-program.ts';

const MQLAB = join(import.meta.dirname, '../../cli/mqlab.js');
const NO_ADDONS = { NODE_OPTIONS: '--no-addons' };
const CODECS = ['lz4', 'snappy'];
const directory = mkdtempSync(join(tmpdir(), 'mqlab-no-addons-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const notice = (names: string): string =>
  `mqlab: native addons did not load (${names}). mqlab is slower, but the data is the same.`;
const ALL_MISSING = notice('@node-rs/crc32, lz4-napi, snappy, koffi');
const noticesIn = (text: string): string[] => text.split('\n').filter((line) => line.includes('addons'));
const envWith = (own: object): NodeJS.ProcessEnv => ({ ...process.env, MQLAB_ADDON_NOTICE: undefined, ...own });

function fileWith(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

/** `stop` kills the server if it has a signal, or else closes its stdin. It resolves to the lines about addons. */
async function serve(env: object, ...args: string[]) {
  const child = spawn(process.execPath, [MQLAB, ...args], { env: envWith(env) });
  onTestFinished(() => void child.kill('SIGKILL'));
  const closed = once(child, 'close');
  let stderr = '';
  child.stderr.on('data', (text) => (stderr += text));
  let line = '';
  for await (line of createInterface({ input: child.stdout })) if (line.startsWith('ready ')) break;
  expect(line, stderr).toMatch(/^ready /);
  child.stdout.resume();
  return {
    bootstrap: ['--bootstrap-server', line.split(' ')[1]!],
    async stop(signal?: NodeJS.Signals): Promise<string[]> {
      if (signal === undefined) child.stdin.end();
      else child.kill(signal);
      await closed;
      return noticesIn(stderr);
    },
  };
}

async function withAddons(...args: string[]): Promise<string> {
  const { error, stdout } = await runHere(...args);
  expect(error).toBeNull();
  return stdout;
}

function withoutAddons(...args: string[]): string {
  const options = { env: envWith(NO_ADDONS), encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [MQLAB, ...args], options);
  expect([status, noticesIn(stderr)], stderr).toEqual([0, [ALL_MISSING]]);
  return stdout;
}

test('a log written without addons is recovered and read with them, and the reverse', async () => {
  const text = Array.from({ length: 50 }, (_, at) => `record ${at} ${'text '.repeat(at)}\n`).join('');
  const file = fileWith('records.txt', text);
  const start = (env: object) =>
    serve(env, 'broker', '--port', '0', '--data', join(directory, 'data'), '--topic', 'orders');
  const produce = (codec: string) => ['produce', '--topic', 'orders', '--file', file, '--compression-codec', codec];
  const consume = (count: number) => [
    ...['consume', '--topic', 'orders', '--partition', '0', '--offset', 'earliest'],
    ...['--max-messages', String(count)],
  ];

  // After SIGKILL, the next broker verifies the checksum of every batch.
  const first = await start(NO_ADDONS);
  for (const codec of CODECS) withoutAddons(...produce(codec), ...first.bootstrap);
  expect(await first.stop('SIGKILL')).toEqual([ALL_MISSING]);

  const second = await start({});
  expect(await withAddons(...consume(100), ...second.bootstrap)).toBe(text.repeat(2));
  for (const codec of CODECS) await withAddons(...produce(codec), ...second.bootstrap);
  expect(await second.stop('SIGKILL')).toEqual([]);

  const third = await start(NO_ADDONS);
  expect(withoutAddons(...consume(200), ...third.bootstrap)).toBe(text.repeat(4));
  await third.stop('SIGKILL');
});

test('a cluster of two brokers without addons prints the notice once', async () => {
  const cluster = await serve(NO_ADDONS, 'cluster', '--temporary', '--brokers', '2');
  expect(await cluster.stop()).toEqual([ALL_MISSING]);
});

test('if an addon throws on load in the brokers of a cluster, one notice names only that addon', async () => {
  const preload = fileWith(
    'broken-crc.cjs',
    `const { dlopen } = process;
    process.dlopen = (module, path, ...flags) => {
      if (process.argv[2] === 'broker' && path.includes('crc32')) throw new Error('A library is missing');
      return dlopen(module, path, ...flags);
    };`,
  );
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  const cluster = await serve(env, 'cluster', '--temporary', '--brokers', '2');
  expect(await cluster.stop()).toEqual([notice('@node-rs/crc32')]);
});
