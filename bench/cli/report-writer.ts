import type { RunData } from '@mqlab/reports/run-data.ts';

/**
 * Adds runs to the reports in a directory. The caller supplies this function, because the report page includes code
 * from `labs/`, which `bench/` must not import.
 */
export type ReportWriter = (out: string, options: { readonly runs: readonly RunData[] }) => Promise<unknown>;
