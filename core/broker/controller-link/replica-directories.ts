import type { ReplicaPlacement } from '../../controller/directory-decisions.ts';
import type { ClusterImage } from '../../controller/image.ts';
import { directoryIdOf, LOST_DIRECTORY } from '../../controller/partition-image.ts';
import type { Log } from '../../log/log.ts';
import type { LogManager } from '../../log/log-manager.ts';
import { lostDirectory } from '../../log/log-placement.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { AssignReplicasToDirs } from '../../protocol/messages/73-assign-replicas-to-dirs.ts';
import type { ReplicaManager } from '../../replica/replica-manager.ts';
import type { ControllerGateway } from './controller-gateway.ts';

/** The most assignments in one request. */
const PLACEMENTS_MAX = 2_250;

/**
 * Reports to the controller which log directory holds each replica, and which directories have failed (KIP-858).
 *
 * Invariant: the metadata converges to the actual placement. Each run compares all partitions, so a lost report is
 * repeated.
 */
export class ReplicaDirectories {
  private readonly image: ClusterImage;
  private readonly nodeId: number;
  private readonly gateway: ControllerGateway;
  private readonly brokerEpoch: () => number;
  private readonly onDirectoryFailed: () => void;
  private readonly replicas: ReplicaManager;
  private readonly logManager: LogManager;
  private readonly onProblem: (message: string) => void;
  private isAssigning = false;

  constructor(parts: {
    readonly image: ClusterImage;
    readonly nodeId: number;
    readonly gateway: ControllerGateway;
    readonly brokerEpoch: () => number;
    /** Requests an early heartbeat, which reports the failure to the controller. */
    readonly onDirectoryFailed: () => void;
    readonly replicas: ReplicaManager;
    readonly logManager: LogManager;
    readonly onProblem: (message: string) => void;
  }) {
    this.image = parts.image;
    this.nodeId = parts.nodeId;
    this.gateway = parts.gateway;
    this.brokerEpoch = parts.brokerEpoch;
    this.onDirectoryFailed = parts.onDirectoryFailed;
    this.replicas = parts.replicas;
    this.logManager = parts.logManager;
    this.onProblem = parts.onProblem;
  }

  /** Reports partitions whose log directory differs from the one in the metadata. */
  assign(): void {
    if (this.isAssigning) return;
    const placements = this.misplaced().slice(0, PLACEMENTS_MAX);
    if (placements.length === 0) return;
    this.isAssigning = true;
    this.tell(placements).then(
      () => {
        this.isAssigning = false;
        // Check for new placements. Those just reported may not be in the metadata yet.
        const told = new Set(placements.map(keyOf));
        if (this.misplaced().some((each) => !told.has(keyOf(each)))) this.assign();
      },
      (error: unknown) => {
        this.isAssigning = false;
        this.onProblem(`failed to assign replicas to log directories: ${String(error)}`);
      },
    );
  }

  /**
   * Reports replicas that are candidates for leader and have no log here, for example after a disk was replaced. Call
   * it while the broker is fenced and before logs are created: an empty leader would make the other replicas truncate.
   */
  async reportLost(timeoutMs: number): Promise<void> {
    const { image, nodeId, logManager } = this;
    const lost: ReplicaPlacement[] = [];
    for (const { name, topicId, partitions } of image.topics.values()) {
      for (const each of partitions) {
        const { partition, replicas, inSyncReplicas, eligibleLeaderReplicas, lastKnownElr } = each;
        if (replicas.length === 1 || logManager.get(name, partition) !== undefined) continue;
        if (![inSyncReplicas, eligibleLeaderReplicas, lastKnownElr].some((ids) => ids.includes(nodeId))) continue;
        // The log may be in an offline directory.
        if (lostDirectory(directoryIdOf(each, nodeId), logManager.directories, logManager.failedDirectories) !== null)
          continue;
        lost.push({ topicId, partition, directoryId: LOST_DIRECTORY });
      }
    }
    if (lost.length > 0)
      this.onProblem(`${lost.length} replicas have no log on this broker; they will be fetched from other brokers`);
    for (let at = 0; at < lost.length; at += PLACEMENTS_MAX)
      await this.tell(lost.slice(at, at + PLACEMENTS_MAX), timeoutMs);
  }

  private async tell(placements: readonly ReplicaPlacement[], timeoutMs?: number): Promise<void> {
    const directories = new Map<string, Map<string, { partitionIndex: number }[]>>();
    for (const { topicId, partition, directoryId } of placements) {
      const topics = directories.get(directoryId) ?? new Map<string, { partitionIndex: number }[]>();
      directories.set(directoryId, topics);
      topics.set(topicId, [...(topics.get(topicId) ?? []), { partitionIndex: partition }]);
    }
    const request = {
      brokerId: this.nodeId,
      brokerEpoch: this.brokerEpoch(),
      directories: [...directories].map(([id, topics]) => ({
        id,
        topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
      })),
    };
    const { errorCode } = await this.gateway.askUntil(AssignReplicasToDirs, request, timeoutMs);
    if (errorCode !== ErrorCode.NONE) throw new Error(errorOf(errorCode).name);
  }

  private misplaced(): ReplicaPlacement[] {
    const found: ReplicaPlacement[] = [];
    const { directories, failedDirectories } = this.logManager;
    // With a single log directory, the controller assigns new partitions to it. Only a change of directory must be
    // reported.
    const only = directories.length + failedDirectories.length === 1 ? directories[0]?.directoryId : undefined;
    for (const { name, topicId, partitions } of this.image.topics.values()) {
      for (const partition of partitions) {
        if (!partition.replicas.includes(this.nodeId)) continue;
        const assigned = directoryIdOf(partition, this.nodeId);
        if (assigned === only) continue;
        const directory = this.logManager.directoryOf(name, partition.partition);
        if (directory === null || directory.directoryId === assigned) continue;
        found.push({ topicId, partition: partition.partition, directoryId: directory.directoryId });
      }
    }
    return found;
  }

  /** Called after a replica has moved. `log` is in the new directory. */
  moved(log: Log): void {
    this.replicas.partition(log.topic, log.partition)?.replaceLog(log);
    this.assign();
  }

  failed(): void {
    for (const partition of this.replicas.all()) if (partition.log.offline !== null) partition.logFailed();
    this.onDirectoryFailed();
  }
}

function keyOf({ topicId, partition, directoryId }: ReplicaPlacement): string {
  return `${topicId} ${partition} ${directoryId}`;
}
