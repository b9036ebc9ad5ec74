/**
 * What keeps a remedy from losing records: the topics' settings, the offset reset, and the size of a poll.
 *
 * Invariant: a topic setting is changed only if the current one was read from the cluster, and it is only raised. A value
 * that was computed from an assumption could be lower than the real one, and would then delete records.
 */

import { largest } from '@mqlab/core/support/lists.ts';
import type { Forecast } from '../forecast.ts';
import { DEPLOY_SECONDS, isDeployed, keepSecondsOf, longerRetention, type Remedy } from '../model/advice.ts';
import type { Partition } from '../model/backlog.ts';
import { type CompactionRisk, compactionRisks } from '../model/compaction.ts';
import { KAFKA_DEFAULTS, type Settings, type TopicChange } from './actions.ts';

/** A handler's time varies, so a poll may take only this share of `max.poll.interval.ms`. */
const POLL_SHARE_MAX = 0.5;

const ms = (seconds: number): number => Math.round(seconds * 1000);

function raised(topic: string, all: readonly (readonly [name: string, from: number, to: number])[]): TopicChange {
  const higher = all.filter(([, from, to]) => to > from);
  return {
    topic,
    from: Object.fromEntries(higher.map(([name, from]) => [name, from])),
    to: Object.fromEntries(higher.map(([name, , to]) => [name, to])),
  };
}

export const isEmpty = ({ to }: TopicChange): boolean => Object.keys(to).length === 0;

export function retentionChanges({ backlog, loss, sampled }: Forecast, remedy: Remedy | null): TopicChange[] {
  return longerRetention(backlog, loss, remedy).map(({ topic: { name, retention }, seconds, bytes }) =>
    sampled?.knownRetention.has(name)
      ? raised(name, [
          ['retention.ms', ms(retention.seconds), ms(seconds)],
          ['retention.bytes', retention.bytes, bytes],
        ])
      : raised(name, []),
  );
}

/** The risks that need a longer compaction lag while this remedy is deployed and runs. */
export function compactionDuring({ backlog, current }: Forecast, remedy: Remedy | null): CompactionRisk[] {
  const pause = isDeployed(remedy) ? DEPLOY_SECONDS : 0;
  return compactionRisks(backlog, (remedy ?? current).readers, pause, keepSecondsOf(remedy)).filter(
    ({ topic, lagSeconds }) => lagSeconds > topic.compaction!.lagSecondsMin,
  );
}

/** `delete.retention.ms` alone is not enough: a tombstone that was cleaned once already has its time of deletion. */
export function compactionChange({ topic, lagSeconds }: CompactionRisk): TopicChange {
  const { lagSecondsMin, lagSecondsMax, tombstoneSeconds } = topic.compaction!;
  return raised(topic.name, [
    ['min.compaction.lag.ms', ms(lagSecondsMin), ms(lagSeconds)],
    // Kafka rejects a maximum below the minimum.
    ['max.compaction.lag.ms', ms(lagSecondsMax), ms(lagSeconds)],
    ['delete.retention.ms', ms(tombstoneSeconds), ms(lagSeconds)],
  ]);
}

/** The partitions whose lag a consumer with the default offset reset skips. */
export const withoutValidOffset = ({ backlog }: Forecast): Partition[] =>
  backlog.partitions.filter(({ committed, lag }) => lag > 0 && (committed === 'deleted' || committed === 'none'));

export const isKafka = ({ history }: Forecast): boolean => history?.saved?.system !== 'rocketmq';

/** Whether a committed offset is invalid, may have become so in a stopped group, or can before a remedy is deployed. */
export function mayReset(forecast: Forecast): boolean {
  const { status, backlog, loss } = forecast;
  const isUnchecked = status === 'no-members' && backlog.partitions.every(({ committed }) => committed === undefined);
  return withoutValidOffset(forecast).length > 0 || isUnchecked || (loss?.seconds ?? Infinity) < DEPLOY_SECONDS;
}

/** The longest time per record of one of these threads, including its wait for a rate limit. */
export function recordSecondsOf({ backlog }: Forecast, threads: number, rateLimit: number | null): number {
  return Math.max(
    largest(backlog.partitions, ({ consumeRate }) => consumeRate && 1 / consumeRate),
    threads / (rateLimit ?? Infinity),
  );
}

/** The share of `max.poll.interval.ms` that a full poll takes. Above 1, the member leaves its group before it commits. */
export function pollShareOf(settings: Settings, recordSeconds: number): number {
  const all = { ...KAFKA_DEFAULTS, ...settings };
  return (all['max.poll.records'] * recordSeconds * 1000) / all['max.poll.interval.ms'];
}

/** @param waitsForPoll False if other threads process the records. A revocation then waits for only one of them. */
export function pollSettings(recordSeconds: number, waitsForPoll: boolean): Settings {
  const records = Math.floor(POLL_SHARE_MAX / pollShareOf({ 'max.poll.records': 1 }, recordSeconds) + 1e-9);
  return {
    ...(waitsForPoll && records < KAFKA_DEFAULTS['max.poll.records'] && { 'max.poll.records': Math.max(1, records) }),
    ...(records === 0 && { 'max.poll.interval.ms': ms(recordSeconds / POLL_SHARE_MAX) }),
  };
}
