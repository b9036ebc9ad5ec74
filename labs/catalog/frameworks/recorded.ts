/** Loads the recorded test results, for quick runs and for machines without Java. */
import { type Recording, recordedOn } from '@mqlab/bench/common/measure/recording.ts';
import type { Shown } from './applications.ts';
import data from './recorded.json' with { type: 'json' };

const RECORDING = data as Recording<unknown> as Recording<readonly Shown[]>;

const entries = Object.values(RECORDING.systems);

export const RECORDED_ON: string = recordedOn(...entries);
export const RECORDED: readonly Shown[] = entries.flatMap(({ result }) =>
  result.map((one) => ({ ...one, isRecorded: true })),
);
