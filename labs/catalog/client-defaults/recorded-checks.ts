/** The format of `recorded-checks.json`, which `npm run client-defaults` writes. */
import type { ViolationKind } from '../../check/service/kinds.ts';
import type { RetryPolicy } from '../../check/service/result.ts';

export type Role = 'consumer' | 'producer';

export type Guarantee = 'exactly-once' | 'at-least-once' | 'at-most-once';

/** One run of `mqlab check`. */
export interface RecordedCheck {
  readonly expect: Guarantee;
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  readonly violations: readonly {
    readonly kind: ViolationKind;
    /** `KIND@POINT`, or `none`. */
    readonly fault: string;
    readonly reproduced: number;
    readonly attempts: number;
  }[];
  readonly retries?: readonly RetryPolicy[];
  readonly faults: { readonly tried: number; readonly total: number };
}

export interface RecordedRow {
  readonly client: string;
  readonly version: string;
  readonly role: Role;
  /** The calls that the program uses, in Markdown. */
  readonly code: string;
  /** The day of the run, as YYYY-MM-DD. */
  readonly date: string;
  /** A check stops at its first violation. A failing producer is therefore checked again for the other kind. */
  readonly defaults: readonly RecordedCheck[];
  /** In Markdown. Null if the defaults passed. */
  readonly change: string | null;
  readonly withChange: RecordedCheck | null;
}
