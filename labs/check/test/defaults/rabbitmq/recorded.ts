// The format of `recorded.json`.
import { existsSync, readFileSync } from 'node:fs';
import type { RecordedCheck, Role } from '../../../../catalog/client-defaults/recorded-checks.ts';

/** One run of `mqlab check --expect at-least-once`. */
export interface RabbitmqCheck {
  /** The value of `--faults`. */
  readonly kinds: readonly string[];
  readonly verdict: RecordedCheck['verdict'];
  readonly violations: readonly (RecordedCheck['violations'][number] & { readonly causeId: string })[];
  readonly faults: RecordedCheck['faults'];
  /** The server's product and version. */
  readonly broker: string;
}

export interface RabbitmqRow {
  readonly client: string;
  readonly version: string;
  readonly role: Role;
  /** The day of the run, as YYYY-MM-DD. */
  readonly date: string;
  /** One check per column. */
  readonly defaults: readonly RabbitmqCheck[];
  /** One check with the faults of all columns. */
  readonly withChange: RabbitmqCheck;
}

export const RECORDED_RABBITMQ = new URL('recorded.json', import.meta.url);

export function readRabbitmqRows(): RabbitmqRow[] {
  return existsSync(RECORDED_RABBITMQ) ? JSON.parse(readFileSync(RECORDED_RABBITMQ, 'utf8')).rows : [];
}
