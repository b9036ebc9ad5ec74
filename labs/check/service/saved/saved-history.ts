/** The content of the history file that is saved beside a report. `labs/docs/check-history.md` describes it. */
import type { History } from '../judge/history.ts';
import type { AcceptResult, Violation, Warning } from '../result.ts';

export const FAMILY = 'mqlab.check-history/';
export const SCHEMA = `${FAMILY}1`;

export interface SavedRun {
  /** For a run that the report shows: what was looked for in its repeats, and what they gave. */
  readonly repeats?: Pick<Violation, 'kind' | 'reproduced' | 'attempts'> & { readonly isLasting?: boolean | undefined };
  readonly events: History;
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
  readonly runs: readonly SavedRun[];
}
