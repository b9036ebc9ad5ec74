// The format of `recorded.json`.
import { existsSync, readFileSync } from 'node:fs';
import type { ViolationKind } from '../harness/run-check.ts';
import type { RetryPolicy } from '../service/result.ts';
import type { Role } from './clients.ts';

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

export const RECORDED = new URL('recorded.json', import.meta.url);

export function readRecorded(): RecordedRow[] {
  return existsSync(RECORDED) ? JSON.parse(readFileSync(RECORDED, 'utf8')).rows : [];
}
