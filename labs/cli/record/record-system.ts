/** Measures one system and stores the result in a lab's `recorded.json`. Other systems keep their entries. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { thisMachine } from '@mqlab/bench/common/measure/machine.ts';
import { type LabRecorder, RECORDING_SCHEMA, type Recording } from '@mqlab/bench/common/measure/recording.ts';
import { clientVersion } from '../../kit/drivers/versions.ts';

interface RecordOptions {
  readonly lab: string;
  readonly system: string;
  readonly file: URL | string;
  readonly note?: string;
  readonly progress: (text: string) => void;
}

/** @returns Null on success, or the reason why the system is unavailable. An earlier result is then kept. */
export async function recordSystem(recorder: LabRecorder, options: RecordOptions): Promise<string | null> {
  const { lab, system, file, note, progress } = options;
  const recordedAt = new Date().toISOString();
  const attempt = await recorder.measure(system, progress);
  const before: Partial<Recording<unknown>> = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const systems = { ...before.systems };
  const unavailable = { ...before.unavailable };
  if ('result' in attempt) {
    delete unavailable[system];
    systems[system] = {
      recordedAt,
      machine: thisMachine(),
      versions: { mqlab: clientVersion('mqlab'), ...attempt.versions },
      command: `npm run record -- --lab ${lab} --system ${system}`,
      note,
      result: attempt.result,
    };
  } else if (systems[system] === undefined) unavailable[system] = attempt.unavailable;
  const recording: Recording<unknown> = { schema: RECORDING_SCHEMA, systems, unavailable };
  writeFileSync(file, `${JSON.stringify(recording, null, 1)}\n`);
  return 'result' in attempt ? null : attempt.unavailable;
}
