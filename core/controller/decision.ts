import type { NewMetadataRecord } from './records/metadata-record.ts';

/** The result of a pure decision: the records to append, and the response to send once they are committed. */
export interface Decision<Response> {
  readonly records: readonly NewMetadataRecord[];
  readonly response: Response;
  /** The work exceeds one batch. These records are committed, and the decision then runs again before any other. */
  readonly isPartial?: true;
}

/** The most partition changes in one batch. */
export const CHANGES_PER_BATCH_MAX = 10_000;

/** An error, or success with code 0 and no message. */
export interface Outcome {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Checks controller_mutation_rate before partitions are created or deleted. Returns the error or null. */
export type MutationGate = (partitions: number) => Outcome | null;

export const UNLIMITED_MUTATIONS: MutationGate = () => null;

export const ACCEPTED: Outcome = { errorCode: 0, errorMessage: null };

export function refused(errorCode: number, errorMessage: string): Outcome {
  return { errorCode, errorMessage };
}
