/** Reduces the recorded checks to what each client did with its defaults. */
import type { RecordedCheck, RecordedRow } from './recorded-checks.ts';

/** `no` requires a passed check that forbids the anomaly. */
export type Outcome = 'yes' | 'no' | 'unknown';

export interface ClientOutcomes {
  readonly client: string;
  readonly version: string;
  readonly consumerLoses: Outcome;
  readonly producerLoses: Outcome;
  readonly producerDuplicates: Outcome;
}

export type Anomaly = Exclude<keyof ClientOutcomes, 'client' | 'version'>;

function outcomeOf(checks: readonly RecordedCheck[], kind: 'lost' | 'duplicated'): Outcome {
  if (checks.some(({ violations }) => violations.some((violation) => violation.kind === kind))) return 'yes';
  const allowedBy = kind === 'lost' ? 'at-most-once' : 'at-least-once';
  return checks.some(({ verdict, expect }) => verdict === 'pass' && expect !== allowedBy) ? 'no' : 'unknown';
}

export function outcomesOf(rows: readonly RecordedRow[]): ClientOutcomes[] {
  return [...Map.groupBy(rows, ({ client }) => client)].map(([client, own]) => {
    const checksOf = (role: RecordedRow['role']) => own.find((row) => row.role === role)?.defaults ?? [];
    return {
      client,
      version: own[0]!.version,
      consumerLoses: outcomeOf(checksOf('consumer'), 'lost'),
      producerLoses: outcomeOf(checksOf('producer'), 'lost'),
      producerDuplicates: outcomeOf(checksOf('producer'), 'duplicated'),
    };
  });
}
