/**
 * The states of a finding:
 *
 *     seen ──▶ repeated ──▶ confirmed     One run proves most findings, so those are confirmed without a repeat too.
 *       └─────────┴───────▶ withdrawn
 */
import type { History } from './history.ts';
import { sightingsIn } from './sightings.ts';

export interface Confirmation {
  readonly state: 'seen' | 'repeated' | 'confirmed' | 'withdrawn';
  /** What else can explain it: a coincidence, an effect that was learned wrongly or came late, or a business rule. */
  readonly doubt?: 'chance' | 'expectation' | 'late' | 'rule' | undefined;
}

/** `reread` has the run that showed a loss, with a later read. After `end`, no further evidence comes. */
type Step = { readonly type: 'repeat' | 'end' } | { readonly type: 'reread'; readonly history: History };

export function after(finding: Confirmation, step: Step): Confirmation {
  const { state, doubt } = finding;
  if (state === 'withdrawn') return finding;
  if (step.type === 'reread')
    return sightingsIn(step.history).some(({ kind }) => kind === 'lost')
      ? finding
      : { state: 'withdrawn', doubt: 'late' };
  if (step.type === 'repeat') return { state: 'repeated', doubt: undefined };
  return { state: doubt === undefined ? 'confirmed' : 'withdrawn', doubt };
}
