/**
 * Loads the recorded runs from the `recorded` subdirectory of the questions. They make the study guide complete before
 * any lab has been run, and let a test check every placeholder. A local run replaces the recording of its lab,
 * unless it measured less or had the user's parameters or records.
 *
 * `npm run record` updates them (`record.ts`).
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { parseRunData } from '../load-run-data.ts';
import { type LabRunData, labRunSchema } from '../run-data.ts';

export const RECORDED_DIRECTORY = 'recorded';

/** A recorded run has no Markdown report. */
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

/** A local run whose results are those of `recording`. */
type QuotedRun = LabRunData & { readonly recording?: LabRunData };

/** The recorded run whose results stand in for those of a local run. */
export function standInOf(run: QuotedRun | undefined): LabRunData | undefined {
  return run?.recording;
}

/** The run whose lesson a question links to on the page: the recording, if the question quotes it. */
export function lessonRun(run: QuotedRun): QuotedRun {
  const { recording } = run;
  return recording === undefined ? run : { ...recording, recording };
}

/** The name of that lesson on the page. The lesson of a local run always has the lab's name. */
export function lessonName(run: QuotedRun): string {
  return run.recording === undefined ? run.lab : `${run.lab}-recorded`;
}

export function recordedOn({ startedAt, machine }: LabRunData, language: Language): string {
  return wordsOf(language).recorded(startedAt.slice(0, 10), machine.cpu);
}

function decidedClaims({ verdicts }: LabRunData): string[] {
  return verdicts
    .filter(({ claimVerdict }) => claimVerdict !== 'inconclusive' && claimVerdict !== 'not measurable here')
    .map(({ claim }) => claim);
}

/**
 * The results that the questions quote for a lab that has been run. The recorded ones stay if the machine was busy, or
 * if the run left a claim open. A claim that the run contradicts always has the run's verdict.
 *
 * The questions' prose assumes the defaults, so it quotes nothing from a run with the user's parameters or records.
 */
export function quotedRun(local: LabRunData, recording: LabRunData | undefined): QuotedRun {
  if (recording === undefined) return local;
  if (local.parameters !== undefined) {
    const { title, startedAt, durationMs, text } = local;
    return { ...recording, isExcerpt: undefined, title, startedAt, durationMs, text, recording };
  }
  const contradicted = local.verdicts
    .filter(({ verdict, expected }) => verdict !== expected && verdict !== 'inconclusive')
    .map(({ claim }) => claim);
  const settled = [...decidedClaims(local), ...contradicted];
  if (local.wasMachineBusy !== true && decidedClaims(recording).every((claim) => settled.includes(claim))) return local;
  const { claims, figures, charts, tables, notMeasured } = recording;
  const verdicts = [
    ...recording.verdicts.filter(({ claim }) => !contradicted.includes(claim)),
    ...local.verdicts.filter(({ claim }) => contradicted.includes(claim)),
  ];
  return { ...local, claims, verdicts, figures, charts, tables, notMeasured, recording };
}
