/** Deprecated adapters over `drain/observe.ts` and `model.ts`, for one source partition and the default factor. */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { keysOf } from '../../../kit/parameters/keys.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { observeDrain } from '../drain/observe.ts';
import { type DrainLayout, fullestOf, isForwarded, loadsOf } from '../layouts.ts';
import { catchUpMs } from '../model.ts';
import { PARAMETERS } from '../parameters.ts';

export type { DrainLayout };

/** @deprecated Use the parameter `factor`. */
export const FACTOR = PARAMETERS.factor.default;

export interface DrainSettings {
  readonly layout: DrainLayout;
  /** Processes one record, by sleeping or by using the CPU. */
  readonly work: () => Promise<void>;
  /** How long the consumers were down. Records arrive at a constant rate throughout. */
  readonly awayMs: number;
  readonly arrivalsPerSecond: number;
  /** Additional records that are sent at the start of the outage. */
  readonly startRecords: number;
  readonly tickMs: number;
  readonly pollMs: number;
  readonly heartbeatIntervalMs?: number;
  readonly input: readonly InputRecord[];
  /** Part of the topic names, so that one broker can serve several drains. */
  readonly name: string;
  readonly drainMsMax: number;
}

export interface DrainCurve {
  readonly layout: DrainLayout;
  /** The backlog by time since the restart. */
  readonly points: readonly (readonly [ms: number, records: number])[];
  readonly backlog: number;
  readonly drainMs: number;
  /** The fullest temporary partition's share of all records, or 1 without a temporary topic. */
  readonly largestShare: number;
  readonly effects: number;
}

/** @deprecated Use `observeDrain`. */
export async function measureDrain(target: Target, settings: DrainSettings): Promise<DrainCurve> {
  const { layout, name, arrivalsPerSecond: produceRate, heartbeatIntervalMs, drainMsMax } = settings;
  const backlog = settings.startRecords + Math.floor((produceRate * settings.awayMs) / 1000);
  const workload = { factor: FACTOR, partitions: 1, keys: keysOf(backlog, settings.input, {}), produceRate };
  const run = { ...settings, workload, produceMsMax: drainMsMax, consumeMsMin: 0, timeouts: { heartbeatIntervalMs } };
  const { points, drainMs, isExtrapolated, processed } = await observeDrain(target, run);
  if (isExtrapolated) throw new Error(`The drain ${name} had ${points.at(-1)![1]} records left after ${drainMsMax} ms`);
  const largestShare = fullestOf(loadsOf(workload, layout)).backlog.length / backlog;
  return { layout, points, backlog, drainMs, largestShare, effects: processed };
}

export interface Prediction {
  readonly drainMs: number;
  readonly capacityPerSecond: number;
}

/** @deprecated Use `forecast`. */
export function predictDrain(
  curve: Pick<DrainCurve, 'layout' | 'backlog' | 'largestShare'>,
  recordMs: number,
  arrivalsPerSecond: number,
): Prediction {
  const one = 1000 / recordMs;
  const capacityPerSecond = isForwarded(curve.layout) ? one / Math.max(curve.largestShare, 1 / FACTOR) : one;
  return { capacityPerSecond, drainMs: catchUpMs(curve.backlog, capacityPerSecond, arrivalsPerSecond) };
}
