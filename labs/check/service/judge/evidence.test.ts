import { expect, test } from 'vitest';
import type { Promises } from './context.ts';
import { Evidence, OTHER_CHARACTERS_MAX } from './evidence.ts';
import { type EffectReading, type Event, finalReadOf, type History, scenarioOf } from './history.ts';
import { keyed, message, SERVICE, total } from './test/histories.ts';

const LIMITS = { graceMs: 3000, lateMs: 30_000 };

interface More {
  readonly fault?: string;
  readonly promises?: Promises;
  readonly padding?: number;
  readonly held?: string;
}

/** A run that ends at `atMs`. Its last message is its own, and all of them have the one effect that is judged. */
function run(atMs: number, ids: string, setAside: EffectReading, more: More = {}): History {
  const { fault = `kill-after@${atMs}`, promises = {}, padding = 0, held } = more;
  const all = [...ids];
  const messages = all.map((id) =>
    message(id, {
      isEarlier: id !== all.at(-1),
      isCommitted: true,
      isInputCommitted: true,
      isInRetryTopic: id === held,
    }),
  );
  const effects = [keyed(Object.fromEntries(all.map((id) => [id, 1])), { name: 'orders' })];
  return [
    { type: 'log', line: 'x'.repeat(padding) },
    { type: 'read', messages, effects, setAside: [setAside], service: SERVICE },
    { type: 'scenario', fault: { name: fault, kinds: [fault.split('@')[0]] }, promises, isStrict: false },
  ].map((each) => ({ process: 'mqlab', atMs, ...each }) as Event);
}

function evidenceOf(...runs: History[]): Evidence {
  const evidence = new Evidence(LIMITS);
  for (const each of runs) evidence.add(each);
  return evidence;
}

const shownIn = ({ runs }: Evidence): string[] =>
  runs.flatMap(({ deviations = [] }, at) =>
    deviations.map(({ kind, ids, isSure }) => `run ${at}: ${ids} ${isSure ? '' : 'perhaps '}${kind}`),
  );

test('a duplicate belongs to the first run that shows it, and later runs leave its message out', () => {
  const evidence = evidenceOf(run(0, '1', keyed({ 1: 2 })), run(1000, '12', keyed({ 1: 2, 2: 1 })));
  expect(shownIn(evidence)).toEqual(['run 0: 1 duplicated']);
  expect(finalReadOf(evidence.runs[1]!.events).messages.map(({ id }) => id)).toEqual(['2']);
});

test.for([
  ['still missing after the wait of a live check', 4000, 0, {}, ['run 0: 1 lost']],
  ['still missing before that', 2000, 0, {}, ['run 0: 1 perhaps lost']],
  ['missing while a retry topic may have its message', 4000, 0, { held: '1' }, ['run 0: 1 perhaps lost']],
  ['late', 4000, 1, {}, []],
] as const)('an effect that was not waited for, and is %s', ([, atMs, times, more, shown]) => {
  const evidence = evidenceOf(run(1, '1', keyed({}), more), run(atMs, '12', keyed({ 1: times, 2: 1 }), more));
  expect(shownIn(evidence)).toEqual(shown);
  expect(evidence.deviations).toHaveLength(shown.length);
});

test.for([
  ['stays short has a loss', 5, {}, ['run 0: 1 lost']],
  ['catches up in the next run proves nothing', 10, {}, ['run 0: 1 perhaps lost', 'run 1: 2 perhaps duplicated']],
  ['is short without a fault may only lag', 5, { promises: { isBaseline: true } }, ['run 0: 1 perhaps lost']],
] as const)('a sum that was not waited for, and that %s', ([, next, more, shown]) => {
  expect(shownIn(evidenceOf(run(1, '1', total(0, { 1: 5 }), more), run(4000, '12', total(next, { 2: 5 }))))).toEqual(
    shown,
  );
});

test('a deviation from an expectation that is in doubt is not sure', () => {
  const evidence = new Evidence(LIMITS);
  evidence.add(run(0, '1', keyed({ 1: 2 })), () => true);
  expect(shownIn(evidence)).toEqual(['run 0: 1 perhaps duplicated']);
});

test.for([
  ['warning', { fault: 'denied@Produce' }],
  ['accepted', { promises: { accepted: [{ kind: 'duplicated', effect: 'payments' }] } }],
  [undefined, { promises: { accepted: [{ kind: 'duplicated' }] } }],
] as const)('a duplicate has the excuse %s with %j', ([excuse, more]) => {
  expect(evidenceOf(run(0, '1', keyed({ 1: 2 }), more)).deviations[0]!.excuse).toBe(excuse);
});

test('the runs with a deviation and the latest of the others are kept, up to a fixed size', () => {
  const runs = [...'abcdefghijklmnopqrst'].map((id, at) =>
    run(at, id, keyed({ [id]: 'bd'.includes(id) ? 2 : 1 }), { fault: id, padding: OTHER_CHARACTERS_MAX / 5.5 }),
  );
  expect(
    evidenceOf(...runs)
      .runs.map(({ events }) => scenarioOf(events).fault.name)
      .join(''),
  ).toBe('bdrst');
});

test('of runs that are all too large, one is kept, and it is the first with a deviation', () => {
  const large = (id: string, times: number) => run(0, id, keyed({ [id]: times }), { padding: OTHER_CHARACTERS_MAX });
  expect(evidenceOf(large('1', 1), large('2', 1)).runs).toHaveLength(1);
  expect(shownIn(evidenceOf(large('1', 1), large('2', 2), large('3', 2)))).toEqual(['run 0: 2 duplicated']);
});
