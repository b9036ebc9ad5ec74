/** The model's prediction for a case of the validation. Only the network is scarce, and all of it may be used. */
import { RECORDED_CONSTANTS } from '../kafka/recorded.ts';
import { CATALOG, DEFAULT_INSTANCE } from '../model/catalog.ts';
import { DEFAULT_POLICY } from '../model/question.ts';
import { assessCluster } from '../model/size-cluster.ts';

/** 16 Mbit/s, which keeps three brokers network-bound on two shared cores. */
export const LINK_BYTES_PER_SECOND = 2e6;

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
      hardware: { ...CATALOG.instances.get(DEFAULT_INSTANCE)!, networkBytesPerSecond: LINK_BYTES_PER_SECOND },
      prices: CATALOG.prices,
      constants: RECORDED_CONSTANTS,
    },
    3,
  );
  if (quantity === 'ingress') return plan.headroom!.factor * bytesPerSecond;
  return quantity === 'disk' ? plan.demand.retainedBytes : plan[quantity]!.seconds!;
}
