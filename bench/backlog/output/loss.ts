/**
 * Chooses the sentences about records that can be lost, and about what prevents that.
 *
 * Invariant: it promises no loss only if every setting that deletes was read from the cluster.
 */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import { type Forecast, isRabbitMq } from '../forecast.ts';
import { nameOf, type Topic } from '../model/backlog.ts';
import { type CompactionRisk, losesTombstones } from '../model/compaction.ts';
import { lagOf } from '../model/consumer.ts';
import type { LongerRetention } from '../model/retention.ts';
import { omissionsOf } from '../omissions.ts';
import { compactionDuring, isKafka, mayReset, withoutValidOffset } from '../remedy/safeguards.ts';
import type { NoteKind } from '../situation.ts';
import { partitionText, sentences } from './facts.ts';
import type { Words } from './words.en.ts';

const topicList = (all: readonly { readonly topic: Topic }[], words: Words): string =>
  words.list([...new Set(all.map(({ topic }) => topic.name))]);

export function lossText(forecast: Forecast, words: Words): string {
  const { loss, compaction, notes, status, backlog, sampled } = forecast;
  const has = (...kinds: NoteKind[]): boolean => notes.some(({ kind }) => kinds.includes(kind));
  const isUnchecked = has('retention-unchecked', 'no-sizes', 'no-configs', 'no-timestamps');
  const behind = backlog.partitions.filter(({ lag }) => lag > 0);
  const isRead = behind.every(({ topic }) => topic.compaction !== undefined && sampled?.knownRetention.has(topic.name));
  const [tombstones, tiered] = [compaction.filter(losesTombstones), behind.filter(({ topic }) => topic.isTiered)];
  const isSafe = loss === null && compaction.length === 0;
  const isPartial = omissionsOf(forecast).length > 0;
  const mayPromise = isSafe && !isPartial && !isUnchecked && !sampled?.deletedOffsets;
  return sentences(
    words,
    isUnchecked ? words.lossUnchecked : isPartial && isSafe && words.omitted.retention,
    mayPromise && (isRead ? words.noLoss : words.noLossAssumed),
    Boolean(sampled?.doubt) && !isSafe && words.ifStill,
    loss && words.loss(loss, partitionText(forecast, loss.partition, words)),
    loss && (status === 'draining' || status === 'never') && words.lossIfLatest(loss.recordsIfLatest),
    tombstones.length > 0 &&
      words.tombstones(topicList(tombstones, words), Math.min(...tombstones.map((each) => each.tombstoneSeconds))),
    compaction.length > 0 && words.olderValues(topicList(compaction, words)),
    tiered.length > 0 && words.tiered(topicList(tiered, words)),
    status === 'no-members' && isKafka(forecast) && words.offsetsExpire,
  );
}

export function raiseText({ sampled, goal }: Forecast, retention: readonly LongerRetention[], words: Words): string {
  const raised = (limit: 'seconds' | 'bytes'): number | null =>
    largest(retention, (each) => (each[limit] > each.topic.retention[limit] ? each[limit] : 0)) || null;
  const bytes = sum(retention, ({ diskBytes }) => diskBytes ?? Number.NaN);
  return sentences(
    words,
    words.raise(sampled === null ? words.theTopic : topicList(retention, words), raised('seconds'), raised('bytes')),
    bytes > 0 && words.disk(bytes, goal.freeDiskBytes),
  );
}

export function delayText(risks: readonly CompactionRisk[], words: Words): string {
  return sentences(
    words,
    words.delayCompaction(
      topicList(risks, words),
      largest(risks, ({ lagSeconds }) => lagSeconds),
    ),
    !risks.some(losesTombstones) && words.unlessLatestOnly,
  );
}

/** What must be done before anything else, for a reader who does not ask for the steps. Empty if there is nothing. */
export function firstText(forecast: Forecast, words: Words): string {
  const { retention, plan } = forecast;
  const [risks, invalid] = [compactionDuring(forecast, plan), withoutValidOffset(forecast)];
  return sentences(
    words,
    retention.length > 0 && raiseText(forecast, retention, words),
    risks.length > 0 && delayText(risks, words),
    mayReset(forecast) && isKafka(forecast) && !isRabbitMq(forecast) && words.resetFirst,
    invalid.length > 0 && words.wouldSkip(words.list(invalid.map(nameOf)), lagOf(invalid)),
  );
}
