/** The model's prediction for a case of the validation. Only the network is scarce, and all of it may be used. */
import { RECORDED_CONSTANTS } from '../measurement/kafka/recorded.ts';
import { CATALOG, DEFAULT_INSTANCE } from '../model/catalog.ts';
import { DEFAULT_POLICY } from '../model/question.ts';
import { assessCluster } from '../model/size-cluster.ts';
import { VALIDATED } from '../model/warnings.ts';

/** The recorded runs were predicted with this overhead. It is pinned, so that new CPU costs do not change them. */
const DISK_RATIO = { median: 1.01, min: 1.01, max: 1.01 };
const CONSTANTS = {
  ...RECORDED_CONSTANTS,
  recordBytes: 1024,
  codecs: { ...RECORDED_CONSTANTS.codecs, none: { ...RECORDED_CONSTANTS.codecs.none, diskRatio: DISK_RATIO } },
};

export interface Setup {
  /** `ingress` is in payload bytes per second, `disk` in bytes, and the others in seconds. */
  readonly quantity: 'ingress' | 'drain' | 'rebuild' | 'disk';
  readonly replicas: number;
  readonly groups: number;
  /** Brokers that are down. */
  readonly down: number;
  readonly bytesPerSecond?: number;
  /** The length of the outage, or of the data in the log. */
  readonly seconds?: number;
}

export interface Case {
  readonly name: string;
  readonly setup: Setup;
  /** The prediction of the model as it was when the case ran. */
  readonly predicted: number;
  readonly measured: number;
}

export interface ValidationRun {
  /** The model's link efficiency when the run started. */
  readonly linkEfficiency: number;
  readonly cases: readonly Case[];
}

/** The highest relative error that counts as agreement. */
export const GOALS: Readonly<Record<Setup['quantity'], number>> = {
  ingress: 0.15,
  rebuild: 0.25,
  drain: 0.25,
  disk: 0.05,
};

/** The relative error of the current model. It is positive if the prediction is too high. */
export function errorOf({ setup, measured }: Case): number {
  return predict(setup) / measured - 1;
}

export function meetsGoal(each: Case): boolean {
  return Math.abs(errorOf(each)) <= GOALS[each.setup.quantity];
}

export function errorText(each: Case): string {
  const error = errorOf(each);
  return `${error < 0 ? '−' : '+'}${Math.abs(error * 100).toFixed(1)} %`;
}

export function predict({ quantity, replicas, groups, down, bytesPerSecond = 1, seconds = 1 }: Setup): number {
  const topic = { name: 'validation', bytesPerSecond, recordBytes: 1024, peakFactor: 1, replicas };
  const readers = { consumerGroups: groups, consumerMsPerRecord: null };
  const plan = assessCluster(
    {
      ...DEFAULT_POLICY,
      tolerate: down,
      targetUtilization: 1,
      outageSeconds: seconds,
      segmentBytes: 0,
      topics: [{ ...topic, ...readers, retentionSeconds: seconds, compression: 'none' }],
      hardware: { ...CATALOG.instances.get(DEFAULT_INSTANCE)!, networkBytesPerSecond: VALIDATED.linkBytesPerSecond },
      prices: CATALOG.prices,
      constants: CONSTANTS,
    },
    VALIDATED.brokers,
  );
  if (quantity === 'ingress') return plan.headroom!.factor * bytesPerSecond;
  return quantity === 'disk' ? plan.demand.retainedBytes : plan[quantity]!.seconds!;
}
