import { expect, test } from 'vitest';
import { buggyCase, correctCase } from './generated/cases.ts';
import { outcomeWithBug, outcomeWithoutBug } from './generated/outcomes.ts';
import { trialOf } from './generated/trial.ts';

// Cheap cases of `npm run generated-services`, which replays one with `--rule none --from INDEX --cases 1`.
const SEED = 1;

test.for([3, 19, 26, 27, 32, 42, 45])(
  'correct service %i does no damage, and passes a shard of a default check',
  async (index) => {
    const trial = await trialOf(correctCase(SEED, index, 'none'));
    expect(outcomeWithoutBug(trial), [...trial.damage, ...trial.lines].join('\n')).toBe('pass');
    expect(trial.faults).toBeGreaterThan(0);
  },
);

test.for(['mutex-never-released', 'breaker-never-closes', 'flag-row-never-cleared'] as const)(
  'the bug %s leaves the service stuck, and fails its check',
  async (bug) => {
    expect(outcomeWithBug(await trialOf(buggyCase(7, 3, bug, 'none')))).toBe('stuck, FAIL');
  },
);

test('a flag that an earlier fault has set fails the check, although the next fault is never reached', async () => {
  expect(outcomeWithBug(await trialOf(buggyCase(104, 415, 'flag-row-never-cleared')))).toBe('stuck, FAIL');
});

test.for([
  ['in a column that is not judged', 104, 429, undefined],
  ['that only a sum shows', 105, 11, 'expiry'],
  ['while mqlab learns the effects', 105, 20, 'expiry'],
] as const)('a rejection %s makes the check inconclusive', async ([, seed, index, rule]) => {
  expect(outcomeWithoutBug(await trialOf(correctCase(seed, index, rule)))).toBe('inconclusive');
});

test.for([
  ['a job that restocks while an order is rejected is not taken for a part of the rejection', 51],
  ['a price that changes during a fault that only warns gets a control, and no warning', 476],
] as const)('%s', async ([, index]) => {
  expect(outcomeWithoutBug(await trialOf(correctCase(2027, index)))).toBe('pass');
});

test.for([
  ['even for single messages', 25],
  ['rarely', 57],
] as const)('an update that comes before its row %s is a race, and not a business rule', async ([, index]) => {
  const trial = await trialOf(buggyCase(2027, index, 'publishes-before-row'));
  expect([outcomeWithBug(trial), trial.causes]).toEqual(['damaged, FAIL', ['early-update']]);
});

test.for([
  ['a relay batches the messages of the control', 310],
  ['it is rare', 438],
] as const)('a lost update fails the check even if %s', async ([, index]) => {
  const trial = await trialOf(buggyCase(2027, index, 'lost-update'));
  expect([outcomeWithBug(trial), trial.causes]).toEqual(['damaged, FAIL', ['race']]);
});

test.for([
  ['rejects-on-error', 7],
  ['rejects-on-timeout', 0],
] as const)('the bug %s fails its check, although a business rule rejects orders too', async ([bug, index]) => {
  const trial = await trialOf(buggyCase(SEED, index, bug));
  expect(trial.damage).toEqual([expect.stringContaining('rejections below the limit')]);
  expect(outcomeWithBug(trial)).toBe('damaged, FAIL');
});

test('a fault whose own messages exceed a rate limit does not fail a correct service', async () => {
  const { design, ...rest } = correctCase(9, 53, 'window-quota');
  const stages = design.stages.map((each) => ({ ...each, rule: { ...each.rule!, limit: 16, periodMs: 13_100 } }));
  expect(outcomeWithoutBug(await trialOf({ ...rest, design: { ...design, stages } }))).toBe('inconclusive');
});

test('a table of rejections that the first messages already use does not hide a rejection after an error', async () => {
  expect(outcomeWithBug(await trialOf(buggyCase(SEED, 399, 'rejects-after-retries')))).toBe('damaged, no verdict');
});

test('a heartbeat whose row is visible before its response is not taken for another program', async () => {
  expect(outcomeWithoutBug(await trialOf(correctCase(11, 113, 'none')))).toBe('pass');
});

test('a retry table excuses no loss, although it first got the message while a table was missing', async () => {
  expect(outcomeWithBug(await trialOf(buggyCase(11, 351, 'sweeper-deletes-first', 'none')))).not.toBe('damaged, PASS');
});

test.for([
  ['commit-before-work', 0, /^invoices: .* lost/],
  ['ignores-http-status', 11, /^\/charges: .* lost/],
  ['no-deduplication', 14, /^shipments: .* duplicated/],
  ['column-left-unset', 24, /currency: .* lost/],
  ['pool-commits-out-of-order', 28, /^charges: .* lost/],
  ['failed-row-never-retried', 47, /^invoices: .* lost/],
  ['publishes-before-row', 103, /^purchases.status: .* lost/],
] as const)('the bug %s does damage that the oracle sees, and fails its check', async ([bug, index, damage]) => {
  const trial = await trialOf(buggyCase(SEED, index, bug, 'none'));
  expect(trial.damage).toContainEqual(expect.stringMatching(damage));
  expect(outcomeWithBug(trial)).toBe('damaged, FAIL');
});
