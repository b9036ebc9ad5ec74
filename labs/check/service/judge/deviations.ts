/**
 * Finds what a run would violate if every effect that was read had to happen exactly once, including those that were
 * set aside. `evidence.ts` follows these deviations through a search.
 */
import { type EffectReading, eventsOf, type History, type Read, scenarioOf } from './history.ts';
import { idsWith, ledgerOf } from './ledger.ts';
import { type Finding, violationsOf } from './verdict.ts';

/** The latest reading of each effect. A read that is appended to a run later does not have all of them. */
export function readingsIn(history: History): EffectReading[] {
  const all = eventsOf(history, 'read').flatMap(({ effects, setAside = [] }) => [...effects, ...setAside]);
  return [...new Map(all.map((each) => [each.name, each])).values()];
}

/** The run, with a last read after which no effect comes. */
export function concluded(history: History): History {
  const last = eventsOf(history, 'read').at(-1)!;
  // What waits behind a stalled message is a part of that stall.
  const isStalled = idsWith('stuck', ledgerOf(history)).length > 0;
  const read: Read = {
    ...last,
    messages: last.messages.map((each) => (isStalled ? each : { ...each, isInputCommitted: true })),
    effects: readingsIn(history).map((each) => ({ ...each, guarantee: 'exactly-once' })),
    wait: {
      kind: 'final',
      ids: last.messages.map(({ id }) => id),
      beganAtMs: last.atMs,
      limits: { graceMs: 0, lateMs: 0 },
    },
  };
  return [...history, read];
}

/** The violations of a run that concern an effect, whether or not they are accepted. */
export function effectFindingsIn(history: History): (Finding & { readonly effect: string })[] {
  return violationsOf(history, { ...scenarioOf(history).promises, accepted: [] }).filter(
    (each): each is Finding & { effect: string } => each.effect !== null,
  );
}

export function isAlike(a: Pick<Finding, 'kind' | 'effect'>): (b: Pick<Finding, 'kind' | 'effect'>) => boolean {
  return (b) => a.kind === b.kind && a.effect === b.effect;
}
