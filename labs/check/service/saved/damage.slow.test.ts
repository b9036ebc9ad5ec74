import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { CheckSetupError } from '../result.ts';
import { historyText, parseHistory, sealedText } from './format.ts';
import { judgeAgain } from './judge-again.ts';
import type { SavedHistory } from './saved-history.ts';
import { kept } from './test/kept.ts';
import { mutated, type Path, placesIn, REMOVALS, REPLACEMENTS } from './test/mutants.ts';

const RELEASED = join(import.meta.dirname, '../../../cli/test/upgrade/check-f02b1aa8');
const released = (name: string): SavedHistory =>
  JSON.parse(readFileSync(join(RELEASED, `${name}-history.json`), 'utf8'));
const FAILING = {
  'kafka-fail': released('kafka-fail'),
  'rabbitmq-fail': released('rabbitmq-fail'),
  ...Object.fromEntries(
    ['node-no-reconnect', 'node-postgres-counter', 'node-shipment-status', 'python-dual-write'].map((name) => [
      name,
      kept(name),
    ]),
  ),
};
const PASSING = released('kafka-pass');
const CHANGES = fc.constantFrom(...REMOVALS, ...REPLACEMENTS);
const RUNS = { numRuns: 150 };

/** Any other error is a crash. */
function verdictOf(data: unknown): string {
  try {
    return judgeAgain(parseHistory(typeof data === 'string' ? data : JSON.stringify(data), 'file')).verdict;
  } catch (error) {
    if (error instanceof CheckSetupError && error.message.startsWith('file ')) return 'rejected';
    throw error;
  }
}

test('any change to a history with a digest is rejected', () => {
  const sealed = JSON.parse(sealedText(FAILING['rabbitmq-fail']));
  expect(verdictOf(sealed)).toBe('fail');
  const property = fc.property(placesIn(sealed), CHANGES, (paths, change) => {
    const mutant = mutated(sealed, paths, change);
    const isIntact = isDeepStrictEqual(mutant, sealed) || !('digest' in mutant);
    expect(verdictOf(mutant)).toBe(isIntact ? 'fail' : 'rejected');
  });
  fc.assert(property, RUNS);
});

test('a truncated history is rejected', () => {
  const text = historyText(FAILING['rabbitmq-fail']).trimEnd();
  fc.assert(fc.property(fc.nat(text.length - 1), (length) => verdictOf(text.slice(0, length)) === 'rejected'));
});

test.for(Object.entries(FAILING))('without a digest, no change to %s crashes, and no removal passes', ([, saved]) => {
  // What remains without the failing run is the history of a check whose other runs were too large to save.
  const isWholeRun = ([path, ...others]: readonly Path[]): boolean => path!.join() === 'runs,0' && others.length === 0;
  const property = fc.property(placesIn(saved), fc.oneof(fc.constantFrom(...REMOVALS), CHANGES), (paths, change) => {
    const verdict = verdictOf(mutated(saved, paths, change));
    if (REMOVALS.includes(change) && !isWholeRun(paths)) expect(verdict).not.toBe('pass');
  });
  fc.assert(property, RUNS);
});

test.for(['runs', 'events', 'effects', 'messages', 'byId', 'service', 'habits', 'limits', 'fact'])(
  'without a digest, a history whose %s are emptied is rejected',
  (field) => {
    for (const saved of [PASSING, ...Object.values(FAILING).slice(0, 2)]) {
      const emptied = (key: string, value: unknown): unknown =>
        key === field && typeof value === 'object' ? (Array.isArray(value) ? [] : {}) : value;
      expect(verdictOf(JSON.stringify(saved, emptied))).toBe('rejected');
    }
  },
);

test('without a digest, a history that has only its reads and scenarios is rejected', () => {
  const runs = PASSING.runs.map(({ events }) => ({ events: events.filter(({ type }) => /read|scenario/.test(type)) }));
  expect(verdictOf({ ...PASSING, runs })).toBe('rejected');
});

test('a history that would be too large loses the runs that are not shown, and never becomes a pass', () => {
  const saved = FAILING['kafka-fail'];
  const shown = Buffer.byteLength(sealedText({ ...saved, runs: saved.runs.slice(0, 1) }));
  for (const [bytesMax, verdict] of [
    [shown + 20_000, 'fail'],
    [shown, 'fail'],
    [shown - 1, 'inconclusive'],
  ] as const) {
    const text = sealedText(saved, bytesMax);
    expect([verdictOf(text), Buffer.byteLength(text) <= bytesMax]).toEqual([verdict, true]);
  }
});
