import { expect, test } from 'vitest';
import { MYSQL_ERRORS } from './errors.ts';
import type { Prepared } from './response.ts';
import { bytesForServer } from './substitutes.ts';

test('the execution after a failed one carries the parameter types that the client sent only once', () => {
  const typed = Buffer.from('0f000000170100000000010000000001010007', 'hex');
  const untyped = Buffer.from('0d00000017010000000001000000000007', 'hex');
  const prepared = {} as Prepared;
  bytesForServer(typed, { prepared, types: { from: 4, to: 1 }, error: MYSQL_ERRORS[0]! }, false);
  const next = (): Buffer => bytesForServer(untyped, { prepared, types: { from: 2, to: 1 } }, false);
  expect([next(), next()]).toEqual([typed, untyped]);
});
