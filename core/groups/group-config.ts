/** The effective config of one group: its overrides, or else the broker's values. */
export interface GroupConfig {
  readonly consumerSessionTimeoutMs: number;
  readonly consumerHeartbeatIntervalMs: number;
  readonly consumerAssignmentIntervalMs: number;
  readonly shareSessionTimeoutMs: number;
  readonly shareHeartbeatIntervalMs: number;
  readonly shareAssignmentIntervalMs: number;
  readonly shareRecordLockDurationMs: number;
  /** The number of deliveries after which a record is archived. */
  readonly shareDeliveryCountLimit: number;
  /** The most in-flight records per share partition. */
  readonly sharePartitionMaxRecordLocks: number;
  /** Where a share partition without a start offset starts. */
  readonly shareAutoOffsetReset: ShareAutoOffsetReset;
  readonly shareIsolationLevel: 'read_uncommitted' | 'read_committed';
  readonly shareRenewAcknowledgeEnable: boolean;
}

export type ShareAutoOffsetReset =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  /** Start at the first record that is at most this old. */
  | { readonly kind: 'byDuration'; readonly durationMs: number };

/** Returns a group's current config. */
export type GroupConfigLookup = (groupId: string) => GroupConfig;
