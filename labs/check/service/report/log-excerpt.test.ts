import { expect, test } from 'vitest';
import { excerptOf } from './log-excerpt.ts';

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
