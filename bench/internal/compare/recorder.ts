/** Collects the samples of a comparison, and defines each metric's unit and direction. */
import type { Sample } from './samples.ts';
import type { System } from './session.ts';

interface Metric {
  readonly unit: string;
  readonly betterIs: 'higher' | 'lower';
}

const HIGHER = (unit: string): Metric => ({ unit, betterIs: 'higher' });
const LOWER = (unit: string): Metric => ({ unit, betterIs: 'lower' });

/** A metric matches an entry by prefix, as in `acknowledged p99 at 50 % of its maximum`. */
const METRICS: readonly (readonly [name: string, metric: Metric])[] = [
  ['produce throughput', HIGHER('bytes/s')],
  ['produce rate', HIGHER('records/s')],
  ['drain throughput', HIGHER('bytes/s')],
  ['drain rate', HIGHER('records/s')],
  ['produce CPU time per GB', LOWER('s')],
  ['produce CPU time per record', LOWER('us')],
  ['produce and consume CPU time per GB', LOWER('s')],
  ['produce and consume CPU time per record', LOWER('us')],
  ['log bytes per payload byte', LOWER('')],
  ['outage relative to the session timeout', LOWER('%')],
  ['drain CPU time per GB', LOWER('s')],
  ['drain CPU time per record', LOWER('us')],
  ['drain bytes read from disk', LOWER('bytes')],
  ['drain retries', LOWER('count')],
  ['throughput kept', HIGHER('%')],
  ['acknowledged', LOWER('ms')],
  ['simulated events', HIGHER('events/s')],
  ['end to end', LOWER('ms')],
  ['load generator delay', LOWER('ms')],
  ['rate reached', HIGHER('records/s')],
  ['start to first acknowledged produce', LOWER('ms')],
  ['memory idle', LOWER('bytes')],
  ['memory peak', LOWER('bytes')],
  ['CPU usage idle', LOWER('%')],
  ['CPU usage of the brokers', LOWER('cores')],
  ['CPU usage of the machine', LOWER('%')],
  ['bytes by sendfile', HIGHER('bytes')],
  ['bytes by copy', LOWER('bytes')],
];

/** The CPU time that any broker needs for a workload. */
export interface Floor {
  readonly workload: string;
  readonly metric: string;
  /** CPU seconds per GB of payload, by the name of the step. */
  readonly steps: Readonly<Record<string, number>>;
}

export class Recorder {
  readonly samples: Sample[] = [];
  readonly floors: Floor[] = [];

  /** Ignores null and non-finite values. */
  add(group: string, workload: string, metric: string, system: System, pair: number, value: number | null): void {
    if (value === null || !Number.isFinite(value)) return;
    const known = METRICS.find(([name]) => metric === name || metric.startsWith(`${name} `));
    if (known === undefined) throw new Error(`Metric "${metric}" is not listed in METRICS`);
    const { peer, version } = system;
    this.samples.push({ group, workload, metric, ...known[1], system: peer.name, version, pair, value });
  }
}
