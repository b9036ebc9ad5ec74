/** The stage from which the learner's program has each ability. */
export const SINCE = {
  log: 2,
  fsync: 3,
  groupCommit: 4,
  retention: 5,
  idempotence: 6,
  partitions: 7,
  groups: 7,
  replication: 8,
  epochs: 9,
} as const;
