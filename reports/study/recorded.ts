/**
 * Loads the recorded runs from the `recorded` subdirectory of the questions. They make the study guide complete before
 * any lab has been run, and let a test check every placeholder. A local run replaces the recording of its lab.
 *
 * `npm run record` updates them (`record.ts`).
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseRunData } from '../load-run-data.ts';
import { type LabRunData, labRunSchema } from '../run-data.ts';

export const RECORDED_DIRECTORY = 'recorded';

/** A recorded run has no report. */
export function isRecorded(run: LabRunData): boolean {
  return run.isExcerpt === true;
}

export function loadRecorded(directory: string): LabRunData[] {
  const recorded = join(directory, RECORDED_DIRECTORY);
  if (!existsSync(recorded)) return [];
  return readdirSync(recorded)
    .filter((name) => name.endsWith('.json'))
    .sort()
    .flatMap((name) => {
      const run = parseRunData(readFileSync(join(recorded, name), 'utf8'), `${RECORDED_DIRECTORY}/${name}`);
      return run.schema === labRunSchema ? [{ ...run, isExcerpt: true as const }] : [];
    });
}

/** @deprecated Use `RECORDED_DIRECTORY`. */
export const recordedFolder = RECORDED_DIRECTORY;
