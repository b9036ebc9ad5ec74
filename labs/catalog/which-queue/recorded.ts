/** Loads one recorded run of each system, for quick runs and for machines that do not have the system. */
import { dayOf, machineOf, type Recording } from '@mqlab/bench/common/measure/recording.ts';
import type { SystemMeasured } from './measured.ts';
import data from './recorded.json' with { type: 'json' };

interface RecordedRun {
  /** The day, in ISO 8601. */
  readonly on: string;
  readonly machine: string;
  readonly command: string;
}

interface RecordedSystem extends SystemMeasured {
  /** Where a message is when it is acknowledged. */
  readonly confirmed: string;
}

export const RECORDING: Recording<SystemMeasured> = data;

const entries = Object.values(RECORDING.systems);
const distinct = (texts: readonly string[]): string => [...new Set(texts)].sort().join(' and ');

export const RECORDED_RUN: RecordedRun = {
  on: distinct(entries.map(dayOf)),
  machine: distinct(entries.map(machineOf)),
  command: 'npm run record -- --lab which-queue',
};

/** This follows from the configuration of each system (see its `settings`). It is not a measurement. */
function durabilityOf({ name, version }: SystemMeasured): string {
  const isSynced = name === 'rabbitmq-quorum' || (name === 'rabbitmq-classic' && Number.parseInt(version, 10) < 4);
  if (isSynced) return 'fsynced, with group commit';
  return name === 'artemis' ? 'in the page cache (its default is fsync)' : 'in the page cache';
}

export const RECORDED: readonly RecordedSystem[] = entries.map(({ result }) => ({
  ...result,
  confirmed: durabilityOf(result),
}));
