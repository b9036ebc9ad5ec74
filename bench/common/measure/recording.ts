/**
 * Recorded results: measurements from an earlier run, stored in a lab's `recorded.json` for systems that are not
 * installed or are too slow to start in a quick run.
 *
 * Invariant: only `npm run record -- --lab NAME` writes these files. Each entry states when, where and how it was
 * measured, and is labelled `recorded` wherever it is shown.
 */
import type { Figure, Machine } from '@mqlab/reports/run-data.ts';

export const RECORDING_SCHEMA = 'mqlab.recording/1';

interface Provenance {
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly machine: Machine;
  /** Versions of mqlab and of the measured system, by name. */
  readonly versions: Readonly<Record<string, string>>;
  readonly command: string;
  /** Conditions that affect the results, such as other load on the machine. */
  readonly note?: string;
}

interface RecordedEntry<Result> extends Provenance {
  readonly result: Result;
}

/** The contents of `recorded.json`. */
export interface Recording<Result> {
  readonly schema: string;
  readonly systems: Readonly<Record<string, RecordedEntry<Result>>>;
  /** Systems that have never been recorded, with the reason. */
  readonly unavailable: Readonly<Record<string, string>>;
}

export type Attempt<Result> =
  { readonly versions: Readonly<Record<string, string>>; readonly result: Result } | { readonly unavailable: string };

/** The export `recorder` of a lab's `record.ts`. */
export interface LabRecorder<Result = unknown> {
  readonly systems: readonly string[];
  /** Default: `recorded.json` in the lab's directory. */
  readonly file?: URL;
  measure(system: string, progress: (text: string) => void): Promise<Attempt<Result>>;
}

/** @throws If the system is not in the recording. */
export function entryOf<Result>(recording: Recording<Result>, system: string): RecordedEntry<Result> {
  const entry = recording.systems[system];
  if (entry !== undefined) return entry;
  throw new Error(`No recorded result for ${system}: ${recording.unavailable[system] ?? 'run npm run record'}`);
}

export function dayOf({ recordedAt }: Provenance): string {
  return recordedAt.slice(0, 10);
}

/** For example `AMD EPYC, 2 cores, Linux 6.18, shared with other jobs`. */
export function machineOf({ machine, note }: Provenance): string {
  const kernel = /^\S+ \d+\.\d+/.exec(machine.kernel)?.[0] ?? machine.kernel;
  const addons = machine.missingAddons === undefined ? [] : [`without ${machine.missingAddons.join(' and ')}`];
  return [machine.cpu, `${machine.cores} cores`, kernel, ...addons, ...(note === undefined ? [] : [note])].join(', ');
}

/** Labels the results of an earlier run as recorded. Settings keep their label. */
export function recordedFiguresOf(
  figures: Readonly<Record<string, Figure>>,
  entry: Provenance,
): Record<string, Figure> {
  const relabel = (figure: Figure): Figure =>
    figure.label === 'given' ? figure : { ...figure, label: 'recorded', source: recordedSource(figure.source, entry) };
  return Object.fromEntries(Object.entries(figures).map(([name, figure]) => [name, relabel(figure)]));
}

export function recordedSource(source: string | undefined, entry: Provenance): string {
  return source === undefined ? recordedOn(entry) : `${source}; ${recordedOn(entry)}`;
}

/** For example `recorded on 2026-12-25, AMD EPYC, 2 cores, Linux 6.18`. Identical descriptions appear once. */
export function recordedOn(...entries: readonly Provenance[]): string {
  const machines = [...new Set(entries.map(machineOf))].map((machine) => {
    const days = new Set(entries.filter((entry) => machineOf(entry) === machine).map(dayOf));
    return `${[...days].sort().join(' and ')}, ${machine}`;
  });
  return `recorded on ${machines.join('; ')}`;
}
