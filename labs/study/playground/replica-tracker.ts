/**
 * Tracks the replicas of a topic on the simulated nodes. Emits an event for each append, replication, truncation,
 * leader change and ISR change.
 *
 * It only observes. A node that is down keeps its last known state. The leader is the running node that leads in the
 * highest known leader epoch, so a deposed leader does not count even if it has not noticed yet.
 */
import type { LogView } from '@mqlab/core/broker/node-view.ts';
import { RecordCursor } from '@mqlab/core/protocol/record-cursor.ts';
import type { SimNode } from '@mqlab/core/sim-cluster/sim-node.ts';
import type { PartitionSnapshot, RecordSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import type { PlayEvent } from './snapshot.ts';

/** The number of records per replica in a snapshot. */
const RECORDS_SHOWN = 24;

interface Replica {
  readonly node: number;
  life: number;
  records: RecordSnapshot[];
  logEndOffset: number;
  highWatermark: number;
  leads: boolean;
  epoch: number;
}

interface TrackedPartition {
  readonly partition: number;
  readonly replicas: Map<number, Replica>;
  leader: number | null;
  epoch: number;
  inSync: readonly number[];
  /** The leader that reported `inSync`. */
  inSyncOf: number | null;
}

export class ReplicaTracker {
  /** Called when the ISR of a partition changes under the same leader. */
  onIsrChange: (kind: 'shrink' | 'expand') => void = () => {};
  readonly #topic: string;
  readonly #nodes: readonly SimNode[];
  readonly #emit: (event: Omit<PlayEvent, 'at'>) => void;
  readonly #partitions: TrackedPartition[] = [];

  constructor(topic: string, nodes: readonly SimNode[], emit: (event: Omit<PlayEvent, 'at'>) => void) {
    this.#topic = topic;
    this.#nodes = nodes;
    this.#emit = emit;
  }

  /** Call after each simulator step of a node. */
  observe(node: SimNode): void {
    const view = node.running?.inspect?.();
    if (view === undefined) return;
    const { life } = node.process;
    for (const log of view.partitions()) {
      if (log.topic !== this.#topic) continue;
      const partition = this.#partitionOf(log.partition);
      const replica = replicaOf(partition, node.id);
      if (hasChanged(log, replica, life.id)) this.#look(log, partition, replica, life.id);
      if (partition.leader === node.id && log.inSyncReplicas !== undefined)
        this.#setInSync(partition, log.inSyncReplicas);
    }
  }

  /** Determines the current leaders. Call after a node has stopped or changed its role. */
  elect(): void {
    for (const partition of this.#partitions) {
      const leader = [...partition.replicas.values()].find(
        ({ node, leads, epoch }) => leads && epoch >= partition.epoch && this.#runs(node),
      );
      const next = leader?.node ?? null;
      if (next === partition.leader) continue;
      partition.leader = next;
      if (next === null) this.#emit({ kind: 'no-leader', partition: partition.partition });
      else this.#emit({ kind: 'leader', who: next, partition: partition.partition, text: String(partition.epoch) });
    }
  }

  /** The complete log of each partition's leader, or null if it has no leader. */
  leadersLogs(): (readonly RecordSnapshot[] | null)[] {
    return this.#partitions.map(({ leader, replicas }) => (leader === null ? null : replicas.get(leader)!.records));
  }

  /** The values in the leaders' logs. For a partition without a leader, those in any of its replicas. */
  storedValues(): string[] {
    return this.#partitions.flatMap(({ leader, replicas }) =>
      (leader === null ? [...replicas.values()] : [replicas.get(leader)!]).flatMap(({ records }) => valuesOf(records)),
    );
  }

  /** Whether this many partitions exist, each with a leader and a full ISR. */
  isWhole(partitions: number, replicas: number): boolean {
    const isWhole = ({ leader, inSync }: TrackedPartition): boolean => leader !== null && inSync.length === replicas;
    return this.#partitions.length === partitions && this.#partitions.every(isWhole);
  }

  snapshot(): readonly PartitionSnapshot[] {
    return this.#partitions.map(({ partition, replicas, leader, epoch, inSync }) => ({
      topic: this.#topic,
      partition,
      leader,
      leaderEpoch: epoch,
      replicas: [...replicas.values()]
        .sort((a, b) => a.node - b.node)
        .map(({ node, leads, records, logEndOffset, highWatermark }) => ({
          node,
          isInSync: inSync.includes(node),
          isStaleLeader: leads && node !== leader && this.#runs(node),
          logEndOffset,
          highWatermark,
          records: records.slice(-RECORDS_SHOWN),
        })),
    }));
  }

  #runs(id: number): boolean {
    const node = this.#nodes.find((each) => each.id === id);
    return node?.running !== null && node?.process.alive === true;
  }

  #look(log: LogView, partition: TrackedPartition, replica: Replica, life: number): void {
    const isNewLife = replica.life !== life;
    replica.life = life;
    const { logEndOffset } = log;
    // After a restart, compare the whole log, because recovery may have changed it.
    const kept = isNewLife ? commonStart(replica.records, recordsOf(log, 0, logEndOffset)) : logEndOffset;
    const gone = replica.records.filter(({ offset }) => offset >= Math.min(kept, logEndOffset));
    if (gone.length > 0) {
      replica.records = replica.records.slice(0, replica.records.length - gone.length);
      this.#emit({ kind: 'cut-back', who: replica.node, partition: partition.partition, values: valuesOf(gone) });
    }
    const from = (replica.records.at(-1)?.offset ?? -1) + 1;
    const added = from < logEndOffset ? recordsOf(log, from, logEndOffset) : [];
    replica.records.push(...added);
    replica.logEndOffset = logEndOffset;
    replica.highWatermark = log.highWatermark;
    const wasLeader = replica.leads;
    replica.leads = log.isLeader;
    replica.epoch = log.leaderEpoch;
    partition.epoch = Math.max(partition.epoch, log.leaderEpoch);
    if (wasLeader !== log.isLeader || (log.isLeader && partition.leader !== replica.node)) this.elect();
    if (added.length > 0) {
      const kind = log.isLeader ? 'stored' : 'copied';
      this.#emit({ kind, who: replica.node, partition: partition.partition, values: valuesOf(added) });
    }
  }

  #setInSync(partition: TrackedPartition, nodes: readonly number[]): void {
    const { inSync, inSyncOf } = partition;
    partition.inSyncOf = partition.leader;
    if (nodes.length === inSync.length && nodes.every((node) => inSync.includes(node))) return;
    // As in Kafka, an ISR that changes in a leader election does not count as a shrink.
    if (inSyncOf === partition.leader) this.onIsrChange(nodes.length < inSync.length ? 'shrink' : 'expand');
    partition.inSync = nodes.toSorted((a, b) => a - b);
    this.#emit({ kind: 'in-sync', partition: partition.partition, nodes: partition.inSync });
  }

  #partitionOf(index: number): TrackedPartition {
    while (this.#partitions.length <= index) {
      const partition = this.#partitions.length;
      this.#partitions.push({ partition, replicas: new Map(), leader: null, epoch: -1, inSync: [], inSyncOf: null });
    }
    return this.#partitions[index]!;
  }
}

function replicaOf({ replicas }: TrackedPartition, node: number): Replica {
  let replica = replicas.get(node);
  if (replica === undefined) {
    replica = { node, life: -1, records: [], logEndOffset: 0, highWatermark: 0, leads: false, epoch: -1 };
    replicas.set(node, replica);
  }
  return replica;
}

function hasChanged(log: LogView, replica: Replica, life: number): boolean {
  return (
    replica.logEndOffset !== log.logEndOffset ||
    replica.highWatermark !== log.highWatermark ||
    replica.leads !== log.isLeader ||
    replica.epoch !== log.leaderEpoch ||
    replica.life !== life
  );
}

function recordsOf(log: LogView, from: number, until: number): RecordSnapshot[] {
  const records: RecordSnapshot[] = [];
  for (const batch of log.stored(from, until)) {
    if (batch.isControl) continue;
    const cursor = new RecordCursor(batch.recordBytes, batch.recordCount);
    while (cursor.next()) {
      const offset = batch.baseOffset + cursor.offsetDelta;
      if (offset < from || offset >= until) continue;
      records.push({ offset, key: cursor.key?.toString() ?? null, value: cursor.value?.toString() ?? '' });
    }
  }
  return records;
}

/** The first offset at which two lists of records differ. */
function commonStart(before: readonly RecordSnapshot[], now: readonly RecordSnapshot[]): number {
  const at = before.findIndex(
    ({ offset, value }, index) => now[index]?.offset !== offset || now[index].value !== value,
  );
  return at < 0 ? Number.POSITIVE_INFINITY : before[at]!.offset;
}

function valuesOf(records: readonly RecordSnapshot[]): string[] {
  return records.map(({ value }) => value);
}
