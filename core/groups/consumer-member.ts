import type { AssignedPartitions } from './topic-partitions.ts';

/** A member of a consumer group (KIP-848). It is immutable, and each record creates a new object. */
export type MemberState = 'Stable' | 'UnrevokedPartitions' | 'UnreleasedPartitions';

export interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number;
  readonly protocols: readonly { readonly name: string; readonly metadata: Buffer }[];
}

export interface MemberMetadata {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly subscribedTopicNames: readonly string[];
  /** An empty string means no pattern. */
  readonly subscribedTopicRegex: string;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  /** Set only if the member uses the classic protocol. */
  readonly classic: ClassicMemberMetadata | null;
}

export interface ConsumerMember extends MemberMetadata {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: AssignedPartitions;
  readonly pendingRevocation: AssignedPartitions;
}

/** The topics that a subscribed regular expression matches. */
export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>;
  /** The metadata version against which it was resolved. */
  readonly version: number;
  readonly timestampMs: number;
}
