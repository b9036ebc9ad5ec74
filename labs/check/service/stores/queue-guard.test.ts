import { expect, test } from 'vitest';
import type { Request } from '../protocols/protocol.ts';
import { claimsRows } from './queue-guard.ts';

test.for<[string, boolean]>([
  ['WITH next AS (SELECT id FROM job FOR UPDATE SKIP LOCKED) UPDATE job SET state = 1 FROM next', true],
  ['SELECT * FROM message WHERE visible ORDER BY id LIMIT 1 FOR UPDATE', true],
  ['DELETE FROM jobs WHERE id = (SELECT id FROM jobs LIMIT 1) RETURNING *', true],
  ['SELECT * FROM procrastinate_fetch_job_v2($1, $2)', true],
  ['SELECT * FROM migrations_lock FOR UPDATE', false],
  ['SELECT version FROM migrations ORDER BY version DESC LIMIT 1', false],
  ['CREATE FUNCTION fetch_job() AS $$ SELECT id FROM jobs FOR UPDATE SKIP LOCKED $$', false],
])('"%s" claims the next rows: %s', ([text, expected]) => {
  expect(claimsRows({ text, role: 'unknown' } as Request)).toBe(expected);
});
