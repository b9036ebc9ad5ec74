/** The content of the history file that is saved beside a report. README.md describes it. */
import type { EffectCause } from '../judge/causes.ts';
import type { Deviation, KeptRun } from '../judge/evidence.ts';
import type { EffectReading } from '../judge/history.ts';
import type { AcceptResult, OverdueMessage, ServiceLimit, UnjudgedWrite, Violation, Warning } from '../result.ts';
import type { SetAside } from '../rig/accounts.ts';
import type { StubNames } from '../rig/stub-names.ts';

export const FAMILY = 'mqlab.check-history/';
export const SCHEMA = `${FAMILY}1`;

export interface SavedRun extends KeptRun {
  /** For a run that the report shows: what was looked for in its repeats, and what they gave. */
  readonly repeats?: Pick<Violation, 'kind' | 'reproduced' | 'attempts' | 'control'> & {
    readonly isLasting?: boolean | undefined;
  };
}

export type Expected = Pick<EffectReading, 'name' | 'perMessage' | 'guarantee'>;
export type SavedSetAside = Expected & Omit<SetAside, 'effect'>;

/** What the service writes, over all runs of the check, including those that are not saved. */
export interface Summary {
  /** The `--expect`, `--ignore` and `--faults` of the check. The name `*` stands for all effects. */
  readonly expectations: readonly Pick<Expected, 'name' | 'guarantee'>[];
  readonly ignore: readonly string[];
  readonly faults: readonly string[];
  readonly sequenceLength?: number;
  /** Absent in a history of an earlier release. */
  readonly stubNames?: StubNames;
  readonly effects: readonly Expected[];
  /** The effects that every run read, and did not judge. */
  readonly setAside: readonly SavedSetAside[];
  readonly unjudged: readonly UnjudgedWrite[];
  readonly deviations: readonly Deviation[];
  /** Absent in a history of an earlier release. */
  readonly overdue?: readonly OverdueMessage[];
  /** For the violations whose runs the report does not show. */
  readonly causes?: readonly EffectCause[];
}

export interface SavedHistory {
  readonly schema: string;
  readonly service: string;
  /** The name that selects the advice. */
  readonly client: string | null;
  readonly isStrict?: boolean;
  /** Why the search ended early, or covered too little. */
  readonly gap: string | null;
  /** Those that no single run shows. */
  readonly warnings: readonly Warning[];
  /** For display. Each run records what was accepted in it. */
  readonly accepted?: readonly AcceptResult[];
  /** Absent in a history of an earlier release. */
  readonly summary?: Summary;
  readonly serviceLimits?: readonly ServiceLimit[];
  readonly runs: readonly SavedRun[];
}
