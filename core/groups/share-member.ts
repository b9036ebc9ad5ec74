import type { TopicPartitions } from './topic-partitions.ts';

/**
 * The members and partition states of a share group (KIP-932). They are immutable, and each record creates a new
 * object.
 */
export interface ShareMemberMetadata {
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
}

export interface ShareMember extends ShareMemberMetadata {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assigned: TopicPartitions;
}

export interface SharePartitions {
  readonly topicName: string;
  readonly partitions: ReadonlySet<number>;
}

/** By topic id. */
export interface SharePartitionStates {
  readonly initializing: ReadonlyMap<string, SharePartitions>;
  readonly initialized: ReadonlyMap<string, SharePartitions>;
  /** The names of the topics whose state is being deleted. */
  readonly deleting: ReadonlyMap<string, string>;
}
