/** Loads one recorded run of each system, for quick runs and for machines that do not have the system. */
import { entryOf, type Recording, recordedOn } from '@mqlab/bench/common/measure/recording.ts';
import type { Outage } from './outage.ts';
import data from './recorded.json' with { type: 'json' };
import { SYSTEMS, type System } from './systems.ts';

const RECORDING: Recording<Outage> = data;
export const RECORDED_ON: string = recordedOn(...Object.values(RECORDING.systems));

interface Recorded {
  readonly version: string;
  readonly outage: Outage;
}

export const RECORDED = Object.fromEntries(
  SYSTEMS.map((system) => {
    const { versions, result } = entryOf(RECORDING, system);
    return [system, { version: versions[system]!, outage: result }];
  }),
) as Readonly<Record<System, Recorded>>;
