import type { RunData } from '@mqlab/reports/run-data.ts';

/**
 * Checks that a report can be written to a directory, and returns the function that adds its run there. The caller
 * supplies this, because the report page includes code from `labs/`, which `bench/` must not import.
 */
export type ReportWriter = (out: string, report: string) => Promise<(run: RunData) => Promise<unknown>>;
