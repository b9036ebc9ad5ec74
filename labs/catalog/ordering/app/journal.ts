/**
 * The events that the application reports. The simulator adds them to the history directly, and a real process writes
 * them to a file.
 */
import type { Answer, CommitOffset } from '../../../kit/drivers/driver.ts';
import type { SeenRecord, TopicPartition } from '../../../kit/history/history.ts';

export interface Journal {
  polled(records: readonly SeenRecord[]): void;
  /** Called before the commit is sent. Call the returned function with the response. */
  committing(offset: CommitOffset, generation: number): (answer: Answer) => void;
  assigned(partitions: readonly TopicPartition[], generation: number): void;
  revoked(partitions: readonly TopicPartition[], generation: number): void;
  reach(goal: string): void;
}
