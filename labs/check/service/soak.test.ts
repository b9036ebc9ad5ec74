import { expect, test } from 'vitest';
import { CheckSetupError, type ServiceResult } from './result.ts';
import { soak } from './soak.ts';

const result = (seconds: number, more = {}) =>
  ({
    ...{ verdict: 'pass', reason: null, violations: [], warnings: [], effects: [], unjudged: [], runs: [] },
    ...{ seconds, starts: 1, deadLetters: 0, badDeadLetters: 0, serviceLimits: [], faults: { tried: 2, total: 2 } },
    limits: { outageSeconds: 10, lateSeconds: 0 },
    time: { startup: 0, faults: 0, other: seconds },
    ...more,
  }) as unknown as ServiceResult;
const HOUR = { soakMs: 3_600_000, timeLimitMs: 900_000 };

test('a soak of an hour is twelve rounds, whose results add up', async () => {
  expect(await soak(result(100), HOUR, async (_, ms) => result(ms / 1000))).toMatchObject({
    ...{ verdict: 'pass', seconds: 3700, starts: 13 },
    limits: { soakSeconds: 3600 },
  });
});

test('a soak ends at its first violation, and does not follow a failed check', async () => {
  const failed = result(5, { verdict: 'fail', violations: [{ kind: 'lost' }] });
  expect(await soak(result(1), HOUR, async () => failed)).toMatchObject({ verdict: 'fail', starts: 2 });
  expect(await soak(failed, HOUR, async () => result(300))).toBe(failed);
});

test('a round that cannot start makes the soak inconclusive', async () => {
  const { verdict, reason } = await soak(result(1), HOUR, () => Promise.reject(new CheckSetupError('DB is down.')));
  expect([verdict, reason]).toEqual(['inconclusive', 'The soak could not continue. DB is down.']);
});
