import { defaultNumber, type NumberOf } from '../config/broker-config-lookup.ts';

/** The quorum's settings (controller.quorum.*) and those of its log (metadata.*). */
export interface QuorumSettings {
  /**
   * controller.quorum.election.timeout.ms. A voter without a leader waits a random time between this and twice this.
   */
  readonly electionTimeoutMs: number;
  /**
   * controller.quorum.fetch.timeout.ms. A follower starts a pre-vote after this long without a response. A leader
   * resigns after 1.5 times this without fetches from a majority.
   */
  readonly fetchTimeoutMs: number;
  /** controller.quorum.election.backoff.max.ms */
  readonly electionBackoffMaxMs: number;
  /** controller.quorum.request.timeout.ms */
  readonly requestTimeoutMs: number;
  /** controller.quorum.retry.backoff.ms */
  readonly retryBackoffMs: number;
  /** controller.quorum.fetch.max.bytes */
  readonly fetchMaxBytes: number;
  /** controller.quorum.fetch.snapshot.max.bytes */
  readonly fetchSnapshotMaxBytes: number;
  /** metadata.log.segment.bytes */
  readonly logSegmentBytes: number;
  /** metadata.log.segment.ms */
  readonly logSegmentMs: number;
  /** metadata.log.max.record.bytes.between.snapshots */
  readonly recordBytesBetweenSnapshotsMax: number;
  /** metadata.log.max.snapshot.interval.ms; 0: no snapshots by time. */
  readonly snapshotIntervalMaxMs: number;
  /** metadata.max.retention.bytes, of log and snapshots together; −1: no limit. */
  readonly retentionMaxBytes: number;
  /** metadata.max.retention.ms, by age of snapshots; −1: no limit. */
  readonly retentionMaxMs: number;
}

export function quorumSettingsOf(number: NumberOf): QuorumSettings {
  return {
    electionTimeoutMs: number('controller.quorum.election.timeout.ms'),
    fetchTimeoutMs: number('controller.quorum.fetch.timeout.ms'),
    electionBackoffMaxMs: number('controller.quorum.election.backoff.max.ms'),
    requestTimeoutMs: number('controller.quorum.request.timeout.ms'),
    retryBackoffMs: number('controller.quorum.retry.backoff.ms'),
    fetchMaxBytes: number('controller.quorum.fetch.max.bytes'),
    fetchSnapshotMaxBytes: number('controller.quorum.fetch.snapshot.max.bytes'),
    logSegmentBytes: number('metadata.log.segment.bytes'),
    logSegmentMs: number('metadata.log.segment.ms'),
    recordBytesBetweenSnapshotsMax: number('metadata.log.max.record.bytes.between.snapshots'),
    snapshotIntervalMaxMs: number('metadata.log.max.snapshot.interval.ms'),
    retentionMaxBytes: number('metadata.max.retention.bytes'),
    retentionMaxMs: number('metadata.max.retention.ms'),
  };
}

export const DEFAULT_QUORUM_SETTINGS: QuorumSettings = quorumSettingsOf(defaultNumber);
