/** The state of the group and the assumptions, as the terminal and the report show them. */

import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { type Forecast, isComplete, memberOf } from '../forecast.ts';
import { threadsToKeepUp } from '../model/advice.ts';
import { lagOf, peakRateOf, produceRateOf, secondsOf, workOf } from '../model/consumer.ts';
import { omissionsOf } from '../omissions.ts';
import type { Note } from '../situation.ts';
import { type Fact, noteText, partitionText, sentences } from './facts.ts';
import { IN_HEADLINE } from './headline.ts';
import { historyFacts, lacksMembers, missingInput, ratesText } from './history.ts';
import { lossText } from './loss.ts';
import type { Words } from './words.en.ts';

export function stateFacts(forecast: Forecast, words: Words): Fact[] {
  const { backlog, status, sampled, current, slowest, consumersNeeded, hotKey, advice } = forecast;
  const { partitions, consumers } = backlog;
  const { labels } = words;
  const saved = forecast.history?.saved;
  const records =
    saved || (forecast.withheld ?? status) === 'caught-up' ? (sampled?.offsetLag ?? 0) : lagOf(partitions);
  const lag = sentences(
    words,
    lacksMembers(forecast) || (saved && !(saved.hasMembers && saved.hasPartitions) && advice === null)
      ? words.history.lag(records, saved?.hasPartitions === false ? null : partitions.length)
      : words.lag(records, partitions.length, consumers),
    advice !== null && consumers > current.consumers.length && words.idle(consumers - current.consumers.length),
    ratesText(forecast, words),
    saved && saved.leftOut.lag > 0 && words.omitted.total(records + saved.leftOut.lag),
    (consumersNeeded ?? 0) > Math.max(1, current.consumers.length) && words.needed(consumersNeeded!),
    advice !== null && consumersNeeded === null && words.noneKeepUp(threadsToKeepUp(backlog)),
  );
  const facts: Fact[] = [[labels.lag, lag], ...historyFacts(forecast, words)];
  for (const [cause, stalls] of Map.groupBy(sampled?.stalls ?? [], (stall) => stall.cause)) {
    const places = stalls.map((each) =>
      words.stall(each.label ?? keyOf(each), each.offset, each.member ?? words.unassigned, each.seconds),
    );
    facts.push([
      labels.stuck,
      words.list(places),
      sentences(words, words.causes[cause], (cause === 'stuck' || cause === 'no-commit') && words.orWaiting),
    ]);
  }
  if (slowest !== null && (!saved || (saved.hasRates && saved.hasPartitions))) {
    const names = slowest
      .toSorted((a, b) => b.lag - a.lag)
      .map((load) => partitionText(forecast, load.partition!, words));
    const rate = lagOf(slowest) / workOf(slowest) || peakRateOf(slowest);
    const member = memberOf(slowest) === names[0] ? words.history.consumer : memberOf(slowest)!;
    const text = words.slowest(member, words.list(names), lagOf(slowest), rate, produceRateOf(slowest));
    const isUneven = advice !== null && current.consumers.some(({ length }) => length < slowest.length);
    facts.push([
      labels.slowest,
      sentences(words, text, isUneven && words.uneven, status === 'stuck' && words.others(secondsOf(slowest))),
    ]);
  }
  if (hotKey !== null && advice!.remedies.some(({ limit }) => limit === 'hot-key')) {
    const { label, share, partition, seconds } = hotKey;
    facts.push([labels.hotKey, words.hotKey(label, share, partitionText(forecast, partition, words), seconds)]);
  }
  const deleted = sampled?.deletedOffsets ?? 0;
  const retention = sentences(
    words,
    deleted > 0 && words.deleted(deleted),
    status !== 'caught-up' &&
      status !== 'delayed' &&
      (isComplete(forecast) ? lossText(forecast, words) : words.history.noRetention),
  );
  return retention === '' ? facts : [...facts, [labels.retention, retention]];
}

export function noteTexts({ notes, advice, goal, history }: Forecast, words: Words): string[] {
  const omitted = new Set(omissionsOf({ notes }).flatMap(({ names = [] }) => names));
  const isInHeadline = ({ kind, names = [] }: Note): boolean =>
    IN_HEADLINE.includes(kind) ||
    (['no-lag', 'unassigned', 'ignored'].includes(kind) && names.every((name) => omitted.has(name)));
  const remarks = history?.saved?.remarks.map((each) => each[words.language]) ?? [];
  const texts = [...remarks, ...notes.filter((note) => !isInHeadline(note)).map((note) => noteText(note, words))];
  return advice === null ? texts : [words.sizedFor(advice.targetSeconds, goal.withinSeconds !== null), ...texts];
}

/** What the user can do about a missing forecast. */
export function missingFacts(forecast: Forecast, words: Words): Fact[] {
  const { status, sampled, advice } = forecast;
  const input = missingInput(forecast, words);
  if (input !== null) return [[words.labels.next, input]];
  if (status === 'no-members' && advice === null) return [[words.labels.next, words.needsSpeed]];
  const isShort = sampled?.doubt === 'few-commits' || sampled?.stalls.some(({ cause }) => cause === 'no-commit');
  return isShort ? [[words.labels.next, words.sampleLonger]] : [];
}
