import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ServiceResult } from '../result.ts';
import { acceptanceLines, entriesToPaste, nextStep } from './acceptance.ts';
import { resultWith } from './test/results.ts';

const FAILED = resultWith('fail', 'payments');
const seenUnder = [
  { effect: 'payments', faults: ['outage', 'random'] },
  { effect: 'topic out', faults: ['denied'] },
];
const LOST: ServiceResult = {
  ...FAILED,
  violations: [{ ...FAILED.violations[0]!, kind: 'lost', effects: ['payments', 'topic out'], seenUnder }],
  warnings: [],
  accepted: [],
};

test('a comment above the entry for a loss lists the kinds of fault for that effect', () => {
  expect(entriesToPaste(LOST), 'the faults that were left may show it too').not.toContain('#');
  expect(entriesToPaste({ ...LOST, runs: [] })).toMatch(
    /# .*\[outage, random\]\n.*"payments".*\n.*# .*\[denied\]\n.*"topic out"/,
  );
  expect(parse(entriesToPaste(LOST)).accept).toEqual(
    seenUnder.map(({ effect }) => ({ kind: 'lost', effect, reason: '' })),
  );
});

test('a team that has limited one loss to some faults gets limited entries for the others', () => {
  const accepted = [{ kind: 'lost', effect: 'audit', faults: ['evict'], reason: 'Known', status: 'occurred' }] as const;
  expect(parse(entriesToPaste({ ...LOST, accepted }))).toEqual(
    seenUnder.map((each) => ({ kind: 'lost', ...each, reason: '' })),
  );
});

test('accepted losses that occurred under different faults get separate cautions', () => {
  const accepted = seenUnder.map(
    ({ effect, faults }) => ({ kind: 'lost', effect, reason: 'Known', status: 'occurred', seenUnder: faults }) as const,
  );
  expect(acceptanceLines({ accepted }).slice(2)).toEqual([
    ['Caution', expect.stringMatching(/in payments can.*\[outage, random\]$/)],
    ['Caution', expect.stringMatching(/in topic out can.*\[denied\]$/)],
  ]);
});

test('a loss beyond a limited entry is called new, and an entry that lists random gets a caution', () => {
  const accepted = [{ kind: 'lost', effect: 'payments', faults: ['random'], reason: 'x', status: 'occurred' }] as const;
  expect(nextStep({ ...LOST, accepted })).toMatch(/^No entry of "accept" covers/);
  expect(acceptanceLines({ accepted }).at(-1)!.join()).toMatch(/^Caution.*random hides every cause/);
});

test('a search that the time limit ended suggests --time-limit, and not --all', () => {
  expect(nextStep(LOST)).toMatch(/--all lists them in one check\.$/);
  expect(nextStep({ ...LOST, hasTimedOut: true })).toMatch(/findings\. The time limit .* raise --time-limit\.$/);
});
