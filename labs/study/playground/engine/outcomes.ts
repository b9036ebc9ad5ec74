/** Says what happened to the records of a run, in the words in which a reader predicts it. */
import { type Anomaly, anomalies, type Outcome } from '@mqlab/reports/language/words.ts';
import type { CheckerName } from '../../../kit/checkers/finding.ts';
import type { PlanRun } from '../../../kit/run-plan.ts';

export const ANOMALY_OF: Readonly<Partial<Record<CheckerName, Anomaly>>> = {
  'LOST-WRITE': 'lost',
  UNSEEN: 'lost',
  'EFFECT-LOSS': 'lost',
  DUPLICATE: 'duplicated',
  'EFFECT-DUPLICATE': 'duplicated',
  'KEY-ORDER': 'reordered',
  'NONMONOTONIC-SEND': 'reordered',
  'INT-NONMONOTONIC-SEND': 'reordered',
};

/** What the check function of a lab finds, unless it is a loss. */
const CHECKED: Readonly<Partial<Record<string, Outcome>>> = { 'cache-sync': 'stale', 'pub-sub': 'blocked' };

/** Every outcome that occurs. An at-least-once scenario allows duplicates, but the reader is still asked about them. */
export function outcomesOf({ history, outcome }: Pick<PlanRun, 'history' | 'outcome'>, lab: string): Outcome[] {
  const found = new Set(outcome.violations.map((name) => ANOMALY_OF[name]));
  // Different services may each process a record, so only a repeat of one effect in one process counts here.
  const effects = history.operations.flatMap(({ phase, process, data }) =>
    phase === 'ok' && data.type === 'effect' ? `${process} ${data.name} ${data.value}` : [],
  );
  if (new Set(effects).size < effects.length) found.add('duplicated');
  const occurring = anomalies.filter((anomaly) => found.has(anomaly));
  if (occurring.length > 0) return occurring;
  if (outcome.violations.includes('USER-CHECK')) return [CHECKED[lab] ?? 'lost'];
  // Work that never finishes is lost to the customer.
  if (outcome.violations.includes('LIVENESS')) return ['lost'];
  return outcome.status === 'valid' ? ['fine'] : [];
}
