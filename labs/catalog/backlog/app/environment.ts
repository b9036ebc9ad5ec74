/**
 * The environment of an application process: a client, a clock and fault points.
 *
 * After a crash, `wait` and `step` never settle. In production, `wait` would be a timer and `step` would not exist.
 */
import type { ClientDriver } from '../../../kit/drivers/driver.ts';

export interface Environment {
  readonly client: ClientDriver;
  wait(ms: number): Promise<void>;
  /** A fault point at which the process may be killed. */
  step(): Promise<void>;
  /** A graceful shutdown was requested. */
  readonly isStopping: boolean;
}

export interface ConsumeSettings {
  readonly topic: string;
  readonly group: string;
  readonly sessionTimeoutMs?: number;
  readonly heartbeatIntervalMs?: number;
  readonly maxPollRecords?: number;
  /** How long one poll waits for records. */
  readonly pollMs: number;
  /** Called with the assigned partitions. */
  readonly onAssigned?: (partitions: readonly unknown[]) => void;
}

/** Settings of a consumer that resumes from its group's offsets and commits manually. */
export function consumerSettings(settings: ConsumeSettings) {
  const { topic, group, sessionTimeoutMs, heartbeatIntervalMs, maxPollRecords, onAssigned } = settings;
  return {
    group,
    topics: [topic],
    fromBeginning: true,
    autoCommit: false,
    // Adjacent partitions go to different consumers, which spreads the busy ones.
    assignor: 'roundrobin' as const,
    ...(sessionTimeoutMs === undefined ? {} : { sessionTimeoutMs }),
    ...(heartbeatIntervalMs === undefined ? {} : { heartbeatIntervalMs }),
    ...(maxPollRecords === undefined ? {} : { maxPollRecords }),
    ...(onAssigned === undefined ? {} : { onAssigned }),
  };
}
