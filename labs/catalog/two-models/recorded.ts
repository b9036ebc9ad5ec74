/** Loads the recorded RabbitMQ run, for quick runs and for machines without RabbitMQ. */
import { dayOf, entryOf, machineOf, type Recording } from '@mqlab/bench/common/measure/recording.ts';
import type { RabbitShown, RabbitWay } from './rabbitmq.ts';
import data from './recorded.json' with { type: 'json' };

export interface RabbitRun {
  readonly version: string;
  /** Null if it was measured in this run. */
  readonly recorded: { readonly on: string; readonly machine: string } | null;
  readonly shown: Readonly<Record<RabbitWay, RabbitShown>>;
}

const RECORDING: Recording<RabbitRun['shown']> = data;

const entry = entryOf(RECORDING, 'rabbitmq');

export const RECORDED: RabbitRun = {
  version: entry.versions.rabbitmq!,
  recorded: { on: dayOf(entry), machine: machineOf(entry) },
  shown: entry.result,
};
