/** Chooses the sentences about loss, remedies and the rehearsal. The terminal and the report lay them out. */
import type { Advice, Remedy } from '@mqlab/bench/capacity/drain/advice.ts';
import { type Consumer, lagOf, produceRateOf, slowestOf, utilizationOf } from '@mqlab/bench/capacity/drain/consumer.ts';
import { consumeRateFor } from '@mqlab/bench/capacity/drain/drain.ts';
import { largest, sum } from '@mqlab/bench/capacity/drain/lists.ts';
import { type RemedyName, usesTemporaryTopic } from '@mqlab/bench/capacity/drain/remedies.ts';
import type { Forecast } from '../forecast.ts';
import type { Rehearsal } from '../rehearsal/rehearse.ts';
import type { NoteKind } from '../situation.ts';
import { type Fact, partitionText, sentences } from './facts.ts';
import { about } from './quantities.ts';
import type { Words } from './words.en.ts';

export const EFFECTS: Readonly<
  Record<RemedyName, { order: keyof Words['orders']; duplicates: keyof Words['duplicates'] }>
> = {
  wait: { order: 'kept', duplicates: 'unchanged' },
  consumers: { order: 'kept', duplicates: 'rebalance' },
  queues: { order: 'per-key', duplicates: 'rebalance' },
  'fan-out': { order: 'per-key', duplicates: 'crash' },
  'round-robin': { order: 'lost', duplicates: 'crash' },
  skip: { order: 'lost', duplicates: 'replay' },
};

/** With less spare capacity, a small error in a rate changes the drain time a lot. */
const SPARE_MIN = 0.1;

const spareOf = (consumers: readonly Consumer[]): number => 1 - utilizationOf(slowestOf(consumers));

export function lossText(forecast: Forecast, words: Words): string {
  const { loss, notes, status } = forecast;
  const has = (...kinds: NoteKind[]): boolean => notes.some(({ kind }) => kinds.includes(kind));
  const isUnchecked = has('retention-unchecked', 'no-sizes', 'no-configs', 'no-timestamps');
  if (loss === null) {
    if (isUnchecked) return words.lossUnchecked;
    return words.noLoss(has('default-retention', 'age-from-rate', 'age-at-retention', 'age-unknown', 'default-bytes'));
  }
  return sentences(
    words,
    isUnchecked && words.lossUnchecked,
    status === 'unknown' && words.ifStill,
    words.loss(loss, partitionText(forecast, loss.partition, words)),
    (status === 'draining' || status === 'never') && words.lossIfLatest(loss.recordsIfLatest),
  );
}

export function remedyRows({ remedies }: Advice, words: Words): string[][] {
  return remedies.map(({ name, size, seconds, loss, callsPerSecond, limit }) => [
    name === 'consumers' && size === remedies[0]!.size ? words.moreConsumers : words.remedies[name](size),
    words.time(seconds),
    loss?.records === Infinity ? words.endless : words.estimate(Math.round(loss?.records ?? 0)),
    about(callsPerSecond),
    words.orders[EFFECTS[name].order],
    words.duplicates[EFFECTS[name].duplicates],
    limit === null ? '' : words.limits[limit],
  ]);
}

export function raiseText({ retention, sampled, goal }: Forecast, words: Words): string {
  const raised = (limit: 'seconds' | 'bytes'): number | null =>
    largest(retention, (each) => (each[limit] > each.topic.retention[limit] ? each[limit] : 0)) || null;
  const topics = sampled === null ? words.theTopic : words.list(retention.map(({ topic }) => topic.name));
  const bytes = sum(retention, ({ diskBytes }) => diskBytes ?? Number.NaN);
  return sentences(
    words,
    words.raise(topics, raised('seconds'), raised('bytes')),
    bytes > 0 && words.disk(bytes, goal.freeDiskBytes),
  );
}

export function adviceFacts(forecast: Forecast, words: Words): Fact[] {
  const { advice, plan, goal, retention, backlog } = forecast;
  const { labels } = words;
  const facts: Fact[] = retention.length > 0 ? [[labels.first, raiseText(forecast, words)]] : [];
  if (advice === null) return facts;
  const { recommended, fastest, deadlineSeconds } = advice;
  const textOf = ({ name, size, seconds, callsPerSecond, diskBytes, consumers }: Remedy): string =>
    sentences(
      words,
      words.explained[name](size),
      diskBytes !== null && words.disk(diskBytes, goal.freeDiskBytes),
      words.takes(seconds, callsPerSecond),
      seconds < Infinity && spareOf(consumers) < SPARE_MIN && words.tight(spareOf(consumers)),
    );
  if (goal.chosen !== null && plan !== recommended) facts.push([labels.chosen, textOf(plan!)]);
  if (recommended !== null) facts.push([labels.recommended, textOf(recommended)]);
  else {
    const calls = consumeRateFor(lagOf(backlog.partitions), produceRateOf(backlog.partitions), deadlineSeconds);
    const why = sentences(
      words,
      words.missed(deadlineSeconds),
      calls > goal.downstreamRate ? words.downstreamNeeded(calls) : words.otherwise,
    );
    facts.push([labels.missed, sentences(words, why, fastest && words.fastest, fastest && textOf(fastest))]);
  }
  const relapse = plan !== null && usesTemporaryTopic(plan.name) && relapseText(forecast, words);
  return relapse ? [...facts, [labels.afterward, relapse]] : facts;
}

/** A warning if the original consumers cannot keep up after a fan-out. */
export function relapseText({ status, consumersNeeded, backlog }: Forecast, words: Words): string | false {
  return (
    (status === 'never' || consumersNeeded! > backlog.partitions.length) && words.fallsBehindAgain(consumersNeeded!)
  );
}

export function rehearsalFact({ plan }: Forecast, rehearsal: Rehearsal | null, words: Words): Fact {
  if (rehearsal === null) return [words.labels.rehearsal, words.nothingToRehearse];
  const { run, kills, duplicated, deduplicated } = rehearsal;
  return [
    words.labels.rehearsal,
    words.remedies[plan!.name](plan!.size),
    words.rehearsed(rehearsal),
    sentences(
      words,
      words.killed(kills),
      deduplicated > 0 && words.deduplicated(deduplicated),
      duplicated > 0 && words.needsIdempotence,
    ),
    sentences(
      words,
      words.setup(
        run.records,
        run.consumers,
        plan!.consumers.length,
        largest(run.handlerMs, (ms) => ms),
      ),
      Math.abs(run.timeFactor - 1) > 0.01 && words.timeScaled(run.timeFactor),
      run.hasFewerArrivals && words.fewerArrivals,
    ),
  ];
}
