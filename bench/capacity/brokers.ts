/**
 * Computes the number of machines from two separate requirements: throughput and fault tolerance.
 *
 * A broker's event loop uses one core, so a machine runs one broker per core. The model assumes linear scaling minus 10
 * % for contention, which `mqlab bench cores` checks. Measurements of an external cluster already cover a whole
 * machine.
 */
import type { Figure } from '@mqlab/reports/run-data.ts';
import { derived, type Figures } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { ruleOfThumb } from './rule-of-thumb.ts';
import { measuredSizes, writeRecordsPerSecond } from './write-model.ts';

/** Two replicas remain after one broker fails. */
const SAFE_BROKERS_MIN = 3;
/** The share of the maximum that is assumed to be sustainable if no open-loop rate was sustained. */
const KNEE_SHARE_UNKNOWN = 0.25;

/** The share of linear scaling that several cores achieve. */
const CORES_KEPT = 0.9;

/** Returns the cores per machine, or null if whole brokers of an external cluster were measured. */
function coresOf(inputs: CapacityInputs, figures: Readonly<Figures>): number | null {
  return figures.cores === undefined ? null : (inputs.cores ?? figures.cores.value);
}

/**
 * Returns the rate that one core sustains at this record size. For a size that was not measured, this is the
 * interpolated maximum times the share that was sustained at the nearest measured size.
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
      `${KNEE_SHARE_UNKNOWN * 100} % of the maximum is assumed, because no tested rate was sustained`,
    );
  const share = Math.min(1, kneeOfSize(near)!.value / figures[`max-${near}`]!.value);
  const nearBytes = figures[`record-bytes-${near}`]!.value;
  return derived(
    maximum.value * share,
    'bytes/s',
    `maximum × ${Number((share * 100).toPrecision(2))} %, the share that was sustained with ${nearBytes} B records`,
  );
}

/** Returns the machine count and its intermediate values. */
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
  const readWords = fetch === undefined ? '' : ' + peak × (replicas − 1 + groups) / fetch rate';
  const busy = derived(
    writes + reads,
    'count',
    `peak × replicas / produce rate${readWords}; a follower's append costs as much as a produce`,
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
    /** The rate that one machine sustains. */
    machine: derived(
      knee.value * coresWorth,
      'bytes/s',
      cores === null
        ? 'measured on a whole broker'
        : cores === 1
          ? 'the machine has one core'
          : `one core × ${cores} cores × ${CORES_KEPT}, with one broker per core (mqlab cluster --brokers cores)`,
    ),
    planned: derived(
      knee.value * coresWorth * targetUtilization,
      'bytes/s',
      `sustained produce rate × ${targetUtilization}`,
    ),
    busy,
    byThroughput: derived(throughput, 'count', `fully loaded machines / ${targetUtilization}, rounded up`),
    bySafety: derived(
      safety,
      'count',
      replicas === 1
        ? 'with one replica, a failed machine loses data however many machines there are'
        : `one per replica and at least ${SAFE_BROKERS_MIN}, so that writes continue after one failure`,
    ),
    figure: derived(
      count,
      'count',
      replicas === 1 ? 'machines for throughput' : 'max(machines for throughput + 1, machines for fault tolerance)',
    ),
    utilization: derived((busy.value / count) * 100, '%', 'fully loaded machines / machines'),
    utilizationOneDown: derived(
      (busy.value / Math.max(1, count - 1)) * 100,
      '%',
      'fully loaded machines / (machines − 1); not measured',
    ),
  };
}

export type Brokers = ReturnType<typeof brokersOf>;

/** Returns the tags of the measured record sizes, nearest first. */
function sizeTagsByDistance(figures: Readonly<Figures>, recordBytes: number): string[] {
  const distance = (bytes: number): number => Math.abs(Math.log(bytes / recordBytes));
  return Object.entries(figures)
    .filter(([name]) => name.startsWith('record-bytes-'))
    .sort(([, a], [, b]) => distance(a.value) - distance(b.value))
    .map(([name]) => name.slice('record-bytes-'.length));
}
