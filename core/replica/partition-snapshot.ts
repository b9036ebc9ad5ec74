import type { LeaderEpochEntry } from '../log/leader-epochs.ts';
import type { Leadership } from './leadership.ts';

/** The state of a partition, for inspection. */
interface FollowerSnapshot {
  readonly brokerId: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
  readonly brokerEpoch: number | null;
}

export interface PartitionSnapshot extends Leadership {
  readonly topic: string;
  readonly partition: number;
  readonly role: 'leader' | 'follower' | 'deleted';
  /** Including those of a pending expansion. */
  readonly maximalInSyncReplicas: readonly number[];
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly epochs: readonly LeaderEpochEntry[];
  /** Empty unless this broker leads. In the order of assignment. */
  readonly followers: readonly FollowerSnapshot[];
}
