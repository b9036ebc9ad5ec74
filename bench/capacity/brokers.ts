/**
 * How many machines: throughput by what one core was measured to keep up with, and safety, kept apart. Pure.
 *
 * A broker's event loop takes one core, so a machine has a broker for each, and takes as many times as much, less a tenth for what cores share. That is a model, which `mqlab bench cores` tries.
 * Figures of a cluster elsewhere are a machine's already.
 */
import type { Figure } from '@mqlab/reports/run-data.ts';
import { derived, type Figures } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { ruleOfThumb } from './rule-of-thumb.ts';
import { measuredSizes, writeRecordsPerSecond } from './write-model.ts';

/** One broker may be gone, and two copies are still there. */
const SAFE_BROKERS_MIN = 3;
/** Of its maximum, where no open loop says what a broker keeps up with. */
const KNEE_SHARE_UNKNOWN = 0.25;

/** Of as many times one core as a machine has cores. */
const CORES_KEPT = 0.9;

/** Whole cores of each machine; null where whole brokers of other machines were measured. */
function coresOf(inputs: CapacityInputs, figures: Readonly<Figures>): number | null {
  return figures.cores === undefined ? null : (inputs.cores ?? figures.cores.value);
}

/**
 * What one core keeps up with at this size of record: the knee of its own curve where it was measured. In between, the maximum by the line through what was,
 * times the share of its maximum that the nearest size kept up with.
 */
function kneeOf(figures: Readonly<Figures>, recordBytes: number, maximum: Figure): Figure {
  const kneeOfSize = (tag: string): Figure | undefined => figures[`knee-${tag}`];
  const exact = sizeTagsByDistance(figures, recordBytes).find(
    (tag) => figures[`record-bytes-${tag}`]!.value === recordBytes,
  );
  const measuredKnee = exact === undefined ? undefined : kneeOfSize(exact);
  if (measuredKnee !== undefined) return measuredKnee;
  const near = sizeTagsByDistance(figures, recordBytes).find((tag) => kneeOfSize(tag) !== undefined);
  if (near === undefined)
    return derived(
      maximum.value * KNEE_SHARE_UNKNOWN,
      'bytes/s',
      `no load of an open loop was kept up with: ${KNEE_SHARE_UNKNOWN * 100} % of the maximum is taken`,
    );
  const share = Math.min(1, kneeOfSize(near)!.value / figures[`max-${near}`]!.value);
  const nearBytes = figures[`record-bytes-${near}`]!.value;
  return derived(
    maximum.value * share,
    'bytes/s',
    `maximum × ${Number((share * 100).toPrecision(2))} %, the share that was kept up with at ${nearBytes} B`,
  );
}

/** Also for sensitivity: how many machines other inputs would need. */
export function brokersOf(inputs: CapacityInputs, figures: Readonly<Figures>) {
  const { replicas, recordBytes, consumerGroups, targetUtilization } = inputs;
  const { peakBytesPerSecond: peak } = ruleOfThumb(inputs);
  const records = writeRecordsPerSecond(measuredSizes(figures), recordBytes);
  const [nearest] = sizeTagsByDistance(figures, recordBytes);
  const isMeasured = nearest !== undefined && figures[`record-bytes-${nearest}`]!.value === recordBytes;
  const write = isMeasured
    ? figures[`max-${nearest}`]!
    : derived(records.value * recordBytes, 'bytes/s', records.source ?? '');
  const ceiling = nearest === undefined ? null : (figures[`ceiling-${nearest}`] ?? null);
  const knee = kneeOf(figures, recordBytes, write);
  const writeBytesPerSecond = knee.value;
  const fetch = figures['fetch-1'];
  const cores = coresOf(inputs, figures);
  // #excerpt brokers
  const coresWorth = cores === null || cores === 1 ? 1 : cores * CORES_KEPT;
  const writes = (peak * replicas) / (writeBytesPerSecond * coresWorth);
  const reads = fetch === undefined ? 0 : (peak * (replicas - 1 + consumerGroups)) / (fetch.value * coresWorth);
  const readWords = fetch === undefined ? '' : ' + peak × (replicas − 1 + groups) / gives';
  const busy = derived(
    writes + reads,
    'count',
    `peak × replicas / keeps up with${readWords}; a follower's append at the price of a produce`,
  );
  const throughput = Math.max(1, Math.ceil(busy.value / targetUtilization - 1e-9));
  const safety = replicas === 1 ? 1 : Math.max(SAFE_BROKERS_MIN, replicas);
  const count = replicas === 1 ? throughput : Math.max(throughput + 1, safety);
  // #end
  return {
    count,
    writeBytesPerSecond,
    write,
    ceiling,
    knee,
    cores,
    /** What one machine keeps up with. */
    machine: derived(
      knee.value * coresWorth,
      'bytes/s',
      cores === null
        ? 'as measured: a whole broker'
        : cores === 1
          ? 'it has one core'
          : `one core × ${cores} cores × ${CORES_KEPT}: a broker for each core (mqlab cluster --brokers cores)`,
    ),
    planned: derived(knee.value * coresWorth * targetUtilization, 'bytes/s', `keeps up with × ${targetUtilization}`),
    busy,
    byThroughput: derived(throughput, 'count', `busy / ${targetUtilization} of each, rounded up`),
    bySafety: derived(
      safety,
      'count',
      replicas === 1
        ? 'one replica: a lost machine is lost data, more machines do not help'
        : `a machine for each replica, and at least ${SAFE_BROKERS_MIN}, so that one may be gone and writes go on`,
    ),
    figure: derived(count, 'count', replicas === 1 ? 'by throughput' : 'the larger of throughput + 1 and to lose one'),
    utilization: derived((busy.value / count) * 100, '%', 'busy / machines'),
    utilizationOneDown: derived(
      (busy.value / Math.max(1, count - 1)) * 100,
      '%',
      'busy / (machines − 1); not measured: there is one machine here',
    ),
  };
}

export type Brokers = ReturnType<typeof brokersOf>;

/** Of the sizes that were measured, the nearest first. */
function sizeTagsByDistance(figures: Readonly<Figures>, recordBytes: number): string[] {
  const distance = (bytes: number): number => Math.abs(Math.log(bytes / recordBytes));
  return Object.entries(figures)
    .filter(([name]) => name.startsWith('record-bytes-'))
    .sort(([, a], [, b]) => distance(a.value) - distance(b.value))
    .map(([name]) => name.slice('record-bytes-'.length));
}
