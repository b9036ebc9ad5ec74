import { lagOf, peakRateOf, produceRateOf, secondsOf, workOf } from '@mqlab/bench/capacity/drain/consumer.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { type Forecast, memberOf } from '../forecast.ts';
import type { Note } from '../situation.ts';
import { type Fact, partitionText, sentences } from './facts.ts';
import { lossText } from './summary.ts';
import type { Words } from './words.en.ts';

/** A narrower range is within the accuracy of the model. */
const RANGE_RATIO_MIN = 1.25;

export function headline(forecast: Forecast, words: Words): string {
  const { status, range, loss, notes } = forecast;
  const waiting = notes.find(({ kind }) => kind === 'waiting')?.names ?? [];
  const ignored = notes.find(({ kind }) => kind === 'ignored')?.names?.length ?? 0;
  const isWide = range !== null && range[1] > range[0] * RANGE_RATIO_MIN;
  return sentences(
    words,
    statusText(forecast, words),
    status === 'draining' && waiting.length > 0 && words.unlessStuck(words.list(waiting)),
    ignored > 0 && words.without(ignored),
    status === 'draining' && loss && words.losesFirst,
    isWide && words.range(...range),
    isWide && (notes.some(({ kind }) => kind === 'concurrent') ? words.seeNotes : words.narrower),
  );
}

function statusText({ status, sampled, current }: Forecast, words: Words): string {
  const group = words.group(sampled?.group ?? null);
  switch (status) {
    case 'caught-up':
      return words.caughtUp(group);
    case 'draining':
      return words.draining(group, current.seconds);
    case 'never':
      return words.never(group);
    case 'stuck': {
      const causes = new Set(sampled!.stalls.map(({ cause }) => cause));
      if (causes.has('stuck') || causes.has('open-transaction')) return words.stuck(group);
      return causes.has('member-left') ? words.crashing(group) : words.probablyStuck(group);
    }
    case 'no-members':
      return words.noMembers(group);
    case 'unknown':
      return words.doubts[sampled!.doubt!](group, sampled!.seconds);
  }
}

export function stateFacts(forecast: Forecast, words: Words): Fact[] {
  const { backlog, status, sampled, current, slowest, consumersNeeded, hotKey, advice } = forecast;
  const { partitions, consumers } = backlog;
  const { labels } = words;
  const lag = sentences(
    words,
    words.lag(status === 'caught-up' ? (sampled?.offsetLag ?? 0) : lagOf(partitions), partitions.length, consumers),
    advice !== null && consumers > current.consumers.length && words.idle(consumers - current.consumers.length),
    words.rates(produceRateOf(partitions), status === 'unknown' || status === 'stuck' ? null : current.callsPerSecond),
    (consumersNeeded ?? 0) > Math.max(1, current.consumers.length) && words.needed(consumersNeeded!),
  );
  const facts: Fact[] = [[labels.lag, lag]];
  for (const [cause, stalls] of Map.groupBy(sampled?.stalls ?? [], (stall) => stall.cause)) {
    const places = stalls.map((each) =>
      words.stall(keyOf(each), each.offset, each.member ?? words.unassigned, each.seconds),
    );
    facts.push([labels.stuck, words.list(places), words.causes[cause]]);
  }
  if (slowest !== null) {
    const names = slowest
      .toSorted((a, b) => b.lag - a.lag)
      .map((load) => partitionText(forecast, load.partition!, words));
    const rate = lagOf(slowest) / workOf(slowest) || peakRateOf(slowest);
    const text = words.slowest(memberOf(slowest)!, words.list(names), lagOf(slowest), rate, produceRateOf(slowest));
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
    status !== 'caught-up' && lossText(forecast, words),
  );
  return retention === '' ? facts : [...facts, [labels.retention, retention]];
}

export const noteText = ({ kind, names = [], value = 0 }: Note, words: Words): string =>
  words.notes[kind](words.list(names), value);

export function noteTexts({ notes, advice, goal }: Forecast, words: Words): string[] {
  const texts = notes.map((note) => noteText(note, words));
  return advice === null ? texts : [words.sizedFor(advice.targetSeconds, goal.withinSeconds !== null), ...texts];
}

/** What the user can do about a missing forecast. */
export function missingFacts({ status, sampled, advice }: Forecast, words: Words): Fact[] {
  if (status === 'no-members' && advice === null) return [[words.labels.next, words.needsSpeed]];
  const isShort = sampled?.doubt === 'few-commits' || sampled?.stalls.some(({ cause }) => cause === 'no-commit');
  return isShort ? [[words.labels.next, words.sampleLonger]] : [];
}
