/** Computes Kafka's metrics for the topic from the state of a session. Broker metrics are summed over the brokers. */
import type { ClusterSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import type { Session } from './session.ts';
import type { ConsumerSnapshot, Metrics } from './snapshot.ts';

/** Kafka averages a rate over a minute. A session is much shorter than that. */
const RATE_WINDOW_MS = 2000;

export function metricsOf(
  session: Session,
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  consumers: readonly ConsumerSnapshot[],
): Metrics {
  // Only a leader reports these, so an offline partition is not under-replicated.
  const online = partitions.filter(({ leader }) => leader !== null);
  const below = (size: (replicas: number) => number): number =>
    online.filter(({ replicas }) => replicas.filter(({ isInSync }) => isInSync).length < size(replicas.length)).length;
  const recent = session.isrChanges.filter(({ at }) => session.timeMs - at < RATE_WINDOW_MS);
  const rate = (kind: 'shrink' | 'expand'): number =>
    recent.filter((change) => change.kind === kind).length / (RATE_WINDOW_MS / 1000);
  // A consumer compares its position, not its committed offset, with the high watermark of the broker it fetches from.
  const lags = consumers.flatMap(({ name, state, sources }) => {
    const { positions } = session.consumers.find((consumer) => consumer.name === name)!;
    return (state === 'up' ? sources : []).map(({ partition, node }) => {
      const highWatermark = partitions[partition]!.replicas.find((replica) => replica.node === node)?.highWatermark;
      const position = positions.get(partition) ?? session.committed.offsets.get(partition) ?? 0;
      return Math.max(0, (highWatermark ?? 0) - position);
    });
  });
  return {
    UnderReplicatedPartitions: below((replicas) => replicas),
    UnderMinIsrPartitionCount: below(() => session.settings.minInSync),
    OfflinePartitionsCount: partitions.length - online.length,
    IsrShrinksPerSec: rate('shrink'),
    IsrExpandsPerSec: rate('expand'),
    ActiveControllerCount: session.controller === null ? 0 : 1,
    'records-lag-max': lags.length === 0 ? null : Math.max(...lags),
  };
}
