/** The special timestamp that selects the end of the log. */
export const LATEST_TIMESTAMP = -1;
/** The special timestamp that selects the start of the log. */
export const EARLIEST_TIMESTAMP = -2;
/** The special timestamp that selects the record with the largest timestamp (KIP-734). */
export const MAX_TIMESTAMP = -3;
