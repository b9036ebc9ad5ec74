import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labText } from '../kit/user-lab/test/lab-files.ts';
import { directory, lab } from './test/lab.ts';

const read = (file: string): string => readFileSync(join(directory, file), 'utf8');

test('lab show prints the range and the default of each parameter, and --set names the range', async () => {
  expect((await lab('show ordering')).output).toMatch(/^ {2}hot-key +0% to 100% \(default: 0%\)$/m);
  expect(await lab('run ordering --set hot-key=30')).toMatchObject({
    code: 2,
    errors: 'mqlab: hot-key=30: expected a share from 0% to 100%\n',
  });
});

test('a sweep prints its finding and table, and writes a report, a chart and a CSV file', async () => {
  const { code, output } = await lab('run ordering --set records=100 --set hot-key=100% --sweep queues=4,1 --out out');
  expect(code).toBe(0);
  // One key at 2 ms per record.
  expect(output).toMatch(
    /\n\nqueues +throughput +model.*\n +1 +\d+ records\/s +500 records\/s.*\n +4 +\d+ records\/s +500 records\/s/,
  );
  expect(read('out/sweeps/ordering.queues.csv')).toMatch(
    /^records,hot-key \(share\),queues,throughput \(records\/s\),.*\n100,1,1,[\d.]+,500,/,
  );
  expect(read('out/sweeps/ordering.queues.md')).toContain('](ordering.queues.svg)');
  expect(read('out/sweeps/ordering.queues.svg')).toMatch(/measured.*model/s);
});

test('a sweep does not replace a CSV file of the user’s', async () => {
  mkdirSync(join(directory, 'mine/sweeps'), { recursive: true });
  writeFileSync(join(directory, 'mine/sweeps/capacity.users.csv'), 'users\n1\n');
  expect(await lab('run capacity --sweep users=1,2 --out mine')).toMatchObject({ code: 2, output: '' });
  expect(read('mine/sweeps/capacity.users.csv')).toBe('users\n1\n');
});

test('Ctrl-C keeps the finished points, and draws no conclusion from them', async () => {
  // The first point outlasts the interval between progress lines, and the second never ends.
  const wait = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, arguments[0].parameters.ms);';
  writeFileSync(join(directory, 'slow.mjs'), labText({ lab: 'parameters: { ms: { min: 0, max: 1e9 } }', start: wait }));
  const running = lab('run slow.mjs --sweep ms=80,1e9 --out out');
  running.child.stderr!.on('data', (text) => text.includes('(1 of 2)') && running.child.kill('SIGINT'));
  expect(await running).toMatchObject({ code: 130, output: expect.stringContaining('Stopped after 1 of 2') });
  expect(read('out/sweeps/slow.mjs.ms.csv').trim().split('\n')).toHaveLength(2);
});
