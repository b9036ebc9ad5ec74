/**
 * Safety invariants that are checked against the nodes' state after every step:
 *
 * - ONE-LEADER: a partition has at most one leader per epoch.
 * - COMMITTED-PREFIX: records below the high watermark are identical on all replicas, never change, and are on every
 *   later leader.
 * - HIGH-WATERMARK: it stays between the log start and end, and never decreases within an incarnation and epoch.
 * - ONE-CONTROLLER, METADATA-PREFIX, METADATA-HIGH-WATERMARK: the same for the metadata log. Its high watermark never
 *   decreases within an incarnation, even across epochs.
 *
 * A check is read-only and inspects only the node that just ran. Each invariant is reported once, because later
 * violations usually follow from the first.
 *
 * "Committed" means below the high watermark of any leader. Scenarios in which loss is expected (an unclean election, a
 * power loss of the whole ISR) disable COMMITTED-PREFIX. Compacted logs are not compared, because each replica compacts
 * independently.
 */
import type { BatchMark, LogView, NodeView } from '../broker/node-view.ts';
import { BoundedMap } from '../support/bounded-map.ts';

export const INVARIANT_NAMES = [
  'INVARIANT ONE-LEADER',
  'INVARIANT COMMITTED-PREFIX',
  'INVARIANT HIGH-WATERMARK',
  'INVARIANT ONE-CONTROLLER',
  'INVARIANT METADATA-PREFIX',
  'INVARIANT METADATA-HIGH-WATERMARK',
] as const;

export type InvariantName = (typeof INVARIANT_NAMES)[number];

export interface InvariantViolation {
  readonly name: InvariantName;
  /** One sentence. */
  readonly text: string;
}

/** The committed batches remembered per log. Older ones are assumed to agree. */
const BATCHES_KEPT_MAX = 20_000;
const EPOCHS_KEPT_MAX = 1000;

interface Names {
  readonly leader: InvariantName;
  readonly prefix: InvariantName;
  readonly highWatermark: InvariantName;
}

const OF_PARTITIONS: Names = {
  leader: 'INVARIANT ONE-LEADER',
  prefix: 'INVARIANT COMMITTED-PREFIX',
  highWatermark: 'INVARIANT HIGH-WATERMARK',
};
const OF_METADATA: Names = {
  leader: 'INVARIANT ONE-CONTROLLER',
  prefix: 'INVARIANT METADATA-PREFIX',
  highWatermark: 'INVARIANT METADATA-HIGH-WATERMARK',
};

/** The cluster-wide view of a log: its committed batches and the leader of each epoch. */
interface SharedLog {
  readonly name: string;
  readonly names: Names;
  readonly leaders: Map<number, number>;
  /** By base offset. */
  readonly committed: Map<number, BatchMark>;
  /** The highest high watermark of any leader, and that leader's epoch. */
  committedEnd: number;
  committedEpoch: number;
  /** Whether its batches may have been rewritten, regardless of the current cleanup.policy. */
  wasCompacted: boolean;
}

/** A replica, within one incarnation of its node. */
interface Copy {
  readonly shared: SharedLog;
  life: number;
  highWatermark: number;
  leaderEpoch: number;
  /** Compared up to here (exclusive). */
  comparedTo: number;
  /** The epoch in which this replica was last checked as the leader. */
  ledEpoch: number;
  logEndOffset: number;
  wasLeader: boolean;
}

/** A node's replicas and their views, which are scanned after every step. */
interface NodeCopies {
  views: readonly LogView[];
  copies: readonly Copy[];
  /** By topic ID, then by partition. It persists when a topic reappears or the node restarts. */
  readonly byTopic: Map<string, Copy[]>;
}

const NO_VIEWS: readonly LogView[] = [];

export class ClusterInvariants {
  readonly #onViolation: (violation: InvariantViolation) => void;
  readonly #told = new Set<InvariantName>();
  readonly #logs = new Map<string, SharedLog>();
  readonly #nodes = new Map<number, NodeCopies>();

  constructor(onViolation: (violation: InvariantViolation) => void) {
    this.#onViolation = onViolation;
  }

  /** Checks a node's current state. `life` identifies its incarnation. */
  observe(view: NodeView, life: number): void {
    let node = this.#nodes.get(view.nodeId);
    if (node === undefined) {
      node = { views: NO_VIEWS, copies: [], byTopic: new Map() };
      this.#nodes.set(view.nodeId, node);
    }
    const views = view.partitions();
    if (views !== node.views) {
      const { byTopic } = node;
      node.views = views;
      node.copies = views.map((log) => this.#copyOf(log, byTopic, OF_PARTITIONS));
    }
    const { copies } = node;
    for (let at = 0; at < views.length; at++) {
      const log = views[at]!;
      if (hasChanged(log, copies[at]!, life) && !log.isOffline) this.#check(view.nodeId, life, log, copies[at]!);
    }
    const { metadata } = view;
    if (metadata === null) return;
    const copy = this.#copyOf(metadata, node.byTopic, OF_METADATA);
    if (hasChanged(metadata, copy, life)) this.#check(view.nodeId, life, metadata, copy);
  }

  /** A re-created topic has a new ID, so its log is unrelated to the old one. */
  #copyOf(log: LogView, byTopic: Map<string, Copy[]>, names: Names): Copy {
    let ofTopic = byTopic.get(log.topicId);
    if (ofTopic === undefined) byTopic.set(log.topicId, (ofTopic = []));
    return (ofTopic[log.partition] ??= newCopy(this.#shared(log, names)));
  }

  #check(nodeId: number, life: number, log: LogView, copy: Copy): void {
    if (copy.life !== life) Object.assign(copy, newCopy(copy.shared), { life });
    if (log.isLeader) this.#checkLeader(nodeId, log, copy);
    this.#checkHighWatermark(nodeId, log, copy);
    copy.shared.wasCompacted ||= log.isCompacted;
    if (!copy.shared.wasCompacted) this.#checkCommitted(nodeId, log, copy);
    copy.highWatermark = log.highWatermark;
    copy.leaderEpoch = log.leaderEpoch;
    copy.logEndOffset = log.logEndOffset;
    copy.wasLeader = log.isLeader;
  }

  #shared(log: LogView, names: Names): SharedLog {
    const key = `${log.topicId} ${log.partition}`;
    let shared = this.#logs.get(key);
    if (shared === undefined) {
      const name = `${log.topic}-${log.partition}`;
      shared = {
        name,
        names,
        leaders: new BoundedMap(EPOCHS_KEPT_MAX),
        committed: new BoundedMap(BATCHES_KEPT_MAX),
        committedEnd: 0,
        committedEpoch: -1,
        wasCompacted: false,
      };
      this.#logs.set(key, shared);
    }
    return shared;
  }

  #checkLeader(nodeId: number, log: LogView, { shared }: Copy): void {
    const { leaderEpoch } = log;
    const other = shared.leaders.get(leaderEpoch);
    if (other === undefined) {
      shared.leaders.set(leaderEpoch, nodeId);
    } else if (other !== nodeId) {
      this.#tell(
        shared.names.leader,
        () => `Nodes ${other} and ${nodeId} both lead ${shared.name} in epoch ${leaderEpoch}.`,
      );
    }
  }

  #checkHighWatermark(nodeId: number, log: LogView, copy: Copy): void {
    const { name, names } = copy.shared;
    const { logStartOffset, highWatermark, logEndOffset, leaderEpoch } = log;
    if (highWatermark < logStartOffset || highWatermark > logEndOffset) {
      this.#tell(
        names.highWatermark,
        () =>
          `On node ${nodeId} the high watermark ${highWatermark} of ${name} is outside its log, ${logStartOffset}…${logEndOffset}.`,
      );
    }
    const isSameReign = names === OF_METADATA || (copy.leaderEpoch === leaderEpoch && copy.wasLeader === log.isLeader);
    if (isSameReign && highWatermark < copy.highWatermark) {
      this.#tell(
        names.highWatermark,
        () =>
          `On node ${nodeId} the high watermark of ${name} went back from ${copy.highWatermark} to ${highWatermark} in epoch ${leaderEpoch}.`,
      );
    }
  }

  #checkCommitted(nodeId: number, log: LogView, copy: Copy): void {
    const { shared } = copy;
    const { highWatermark, logEndOffset, leaderEpoch } = log;
    // A new leader must have everything that earlier leaders committed.
    if (log.isLeader && copy.ledEpoch !== leaderEpoch) {
      copy.ledEpoch = leaderEpoch;
      if (leaderEpoch >= shared.committedEpoch && logEndOffset < shared.committedEnd) {
        this.#tell(
          shared.names.prefix,
          () =>
            `Node ${nodeId} leads ${shared.name} in epoch ${leaderEpoch} and ends at ${logEndOffset}, though ${shared.committedEnd} offsets were committed in epoch ${shared.committedEpoch}.`,
        );
      }
    }
    // Recheck anything that was truncated and fetched again.
    const end = Math.min(highWatermark, logEndOffset);
    if (copy.comparedTo > Math.min(copy.logEndOffset, logEndOffset))
      copy.comparedTo = Math.min(copy.comparedTo, logEndOffset);
    if (copy.comparedTo < end) {
      for (const batch of log.batches(copy.comparedTo, end)) {
        if (batch.lastOffset >= end) break;
        this.#compare(nodeId, shared, batch);
        copy.comparedTo = batch.lastOffset + 1;
      }
    }
    if (log.isLeader && highWatermark > shared.committedEnd) {
      shared.committedEnd = highWatermark;
      shared.committedEpoch = leaderEpoch;
    }
  }

  #compare(nodeId: number, shared: SharedLog, batch: BatchMark): void {
    const known = shared.committed.get(batch.baseOffset);
    if (known === undefined) {
      shared.committed.set(batch.baseOffset, batch);
      return;
    }
    const isSame =
      known.lastOffset === batch.lastOffset && known.leaderEpoch === batch.leaderEpoch && known.crc === batch.crc;
    if (isSame) return;
    this.#tell(
      shared.names.prefix,
      () =>
        `Node ${nodeId} has another batch at committed offset ${batch.baseOffset} of ${shared.name}: ${markText(batch)}, elsewhere ${markText(known)}.`,
    );
  }

  #tell(name: InvariantName, text: () => string): void {
    if (this.#told.has(name)) return;
    this.#told.add(name);
    this.#onViolation({ name, text: text() });
  }
}

function hasChanged(log: LogView, copy: Copy, life: number): boolean {
  return (
    copy.life !== life ||
    copy.highWatermark !== log.highWatermark ||
    copy.logEndOffset !== log.logEndOffset ||
    copy.leaderEpoch !== log.leaderEpoch ||
    copy.wasLeader !== log.isLeader
  );
}

function newCopy(shared: SharedLog): Copy {
  return {
    shared,
    life: -1,
    highWatermark: -1,
    leaderEpoch: -1,
    comparedTo: 0,
    ledEpoch: -1,
    logEndOffset: -1,
    wasLeader: false,
  };
}

function markText({ baseOffset, lastOffset, leaderEpoch, crc }: BatchMark): string {
  return `${baseOffset}…${lastOffset} of epoch ${leaderEpoch} with CRC ${crc.toString(16)}`;
}
