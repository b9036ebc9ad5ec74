import { expect, test } from 'vitest';
import { essenceOf, excerptOf } from './log-excerpt.ts';

const excerpt = (lines: string[]) =>
  excerptOf(
    lines.map((line) => ({ process: 'Instance 1', line })),
    'order-7',
  );
const letters = [...'abcdefghijklmnop'];

test('an error is shown even after many warnings', () => {
  const error = '{"level":50,"msg":"deadlock"}';
  const lines = excerpt([...letters.map((each) => `WARN ${each}`), error]);
  expect([lines.length, lines.at(-1)]).toEqual([10, error]);
});

test('retries that differ in their trace id are shown once, and an empty error field is not an error', () => {
  const retries = letters.map((trace) => JSON.stringify({ level: 'error', msg: 'deadlock', trace }));
  expect(excerpt([...retries, '{"level":"info","msg":"polled","error":null}'])).toEqual([retries[0]]);
});

test('a Python traceback is reduced to its exception', () => {
  const error = 'psycopg.errors.DeadlockDetected: deadlock detected';
  const frames = ['  File "ledger.py", line 4, in credit', '    db.execute(query)', '    ^^^^'];
  expect(excerpt(['Traceback (most recent call last):', ...frames, error])).toEqual([error]);
});

test.for([
  ['{"level":"ERROR","message":"[Consumer] Crash: KafkaJSNonRetriableError: pool closed"}'],
  ['Exception in thread Thread-1 (consume):', "KeyError: 'amount'"],
  ["thread 'worker' panicked at src/main.rs:7:5:", 'the pool is closed'],
])('the terminal shows the crash %j of any instance, among many other errors', (crash) => {
  const errors = (word: string) => letters.map((each) => ({ process: 'Instance 1', line: `ERROR ${word} ${each}` }));
  const log = [...errors('call'), ...crash.map((line) => ({ process: 'Instance 2', line })), ...errors('health')];
  expect(essenceOf(excerptOf(log, 'order-7', 'Instance 1'), 'order-7')).toEqual(expect.arrayContaining(crash));
});
