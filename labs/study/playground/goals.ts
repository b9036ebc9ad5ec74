/**
 * The goals of the challenges. Each depends only on the checkers' findings and the history, so any solution counts.
 *
 * A goal is met only while its finding holds. For example, a record that reappears is no longer lost.
 */
import type { Harm } from '@mqlab/reports/cluster-view/snapshot.ts';
import { BROKERS } from './plan.ts';
import type { Session } from './session.ts';
import type { PlaySettings } from './snapshot.ts';

const LAG_GOAL = 50;
const SURVIVED = 10;

type Seen = Pick<Session, 'judgement' | 'history' | 'producer' | 'plan' | 'watch' | 'settings'>;

/** Matches if an order that was sent with such settings has this anomaly. */
function harmed(harm: Harm, sentWith: (settings: PlaySettings) => boolean = () => true) {
  return ({ judgement, producer }: Seen): boolean =>
    [...judgement.harmed].some(([value, harms]) => harms.includes(harm) && sentWith(producer.sentWith.get(value)!));
}

function everSet({ plan, settings }: Seen, name: keyof PlaySettings, value: string): boolean {
  const isNow = settings[name] === (value === 'on' ? true : value === 'off' ? false : value);
  return (
    isNow ||
    plan.commands.some(({ command }) => command.do === 'set' && command.name === name && command.value === value)
  );
}

const GOALS: Readonly<Record<string, (seen: Seen) => boolean>> = {
  /** The cluster rejected a write because the ISR was too small. */
  refused: ({ history }) => history.operations.some(({ error }) => error?.startsWith('NOT_ENOUGH_REPLICAS')),
  'lost-acks-1': harmed('lost', ({ acks }) => acks === '1'),
  'lost-acks-all': harmed('lost', ({ acks }) => acks === 'all'),
  /** Unclean leader election was never enabled. */
  'lost-clean': (seen) => harmed('lost', ({ acks }) => acks === 'all')(seen) && !everSet(seen, 'unclean', 'on'),
  'paid-twice': harmed('paid-twice'),
  unpaid: harmed('unpaid'),
  'stored-twice': harmed('stored-twice'),
  overtaken: harmed('overtaken'),
  /** Every broker died at least once, and every acknowledged order is in the log and was paid exactly once. */
  survived: ({ judgement: { counts, harmed: all }, plan }) =>
    all.size === 0 &&
    counts.acknowledged >= SURVIVED &&
    counts.paid >= counts.acknowledged &&
    BROKERS.every((id) =>
      plan.commands.some(
        ({ command }) => (command.do === 'kill' || command.do === 'power-off') && command.who === String(id),
      ),
    ),
  /** The lag reached `LAG_GOAL`, and all orders are now paid. */
  cleared: ({ judgement: { counts }, history }) => counts.paid >= counts.acknowledged && lagMax(history) >= LAG_GOAL,
};

export const GOAL_NAMES: readonly string[] = Object.keys(GOALS);

export function goalsReached(seen: Seen): string[] {
  return GOAL_NAMES.filter((name) => GOALS[name]!(seen));
}

/** The highest number of orders that were acknowledged and unpaid at the same time. */
function lagMax({ operations }: Seen['history']): number {
  let lag = 0;
  let max = 0;
  const paid = new Set<string>();
  for (const { data, phase } of operations) {
    if (data.type === 'send' && phase === 'ok') max = Math.max(max, ++lag);
    else if (data.type === 'effect' && !paid.has(data.value)) {
      paid.add(data.value);
      lag--;
    }
  }
  return max;
}
