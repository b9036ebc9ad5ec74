/**
 * Predicts whether compaction removes unread records. As with retention, the result is the worst case.
 *
 * A value can be replaced by a newer one of its key after `min.compaction.lag.ms`. A tombstone can be removed
 * `delete.retention.ms` after that, and a consumer that comes later never learns of the deletion.
 */
import type { Backlog, Topic } from './backlog.ts';
import type { Consumer } from './consumer.ts';
import { ageAfter, lossOf } from './retention.ts';

export interface CompactionRisk {
  readonly topic: Topic;
  /** The time until an unread older value can be removed. */
  readonly valueSeconds: number;
  /** The same for a tombstone, or Infinity. */
  readonly tombstoneSeconds: number;
  /** The compaction lag with which nothing unread is removed. */
  readonly lagSeconds: number;
}

/**
 * @param pauseSeconds How long the readers may be stopped first.
 * @param keepSeconds How long the unread records must be kept from now.
 */
export function compactionRisks(
  { partitions }: Backlog,
  readers: readonly Consumer[],
  pauseSeconds: number,
  keepSeconds: number,
): CompactionRisk[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].flatMap(([topic, own]) => {
    if (!topic.compaction || own.every(({ lag }) => lag === 0)) return [];
    const firstAtAge = (seconds: number): number => {
      const expiring = { ...topic, retention: { seconds: Math.max(0, seconds - pauseSeconds), bytes: Infinity } };
      const loads = readers
        .filter((each) => each.some(({ partition }) => partition?.topic === topic))
        .map((each) =>
          each.map(({ partition, ...load }) => ({
            ...load,
            partition: partition?.topic === topic ? { ...partition, topic: expiring } : null,
          })),
        );
      return lossOf(loads)?.seconds ?? Infinity;
    };
    const { lagSecondsMin, tombstoneSeconds } = topic.compaction;
    const risk = {
      topic,
      valueSeconds: firstAtAge(lagSecondsMin),
      tombstoneSeconds: firstAtAge(lagSecondsMin + tombstoneSeconds),
      lagSeconds: ageAfter(own, keepSeconds),
    };
    return risk.valueSeconds < Infinity ? risk : [];
  });
}

export const losesTombstones = ({ tombstoneSeconds }: CompactionRisk): boolean => tombstoneSeconds < Infinity;
