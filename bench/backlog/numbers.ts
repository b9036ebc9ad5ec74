/** Describes a backlog from the user's numbers, and notes what they leave open. */

import { largest } from '@mqlab/core/support/lists.ts';
import { consumersToKeepUp, threadsToKeepUp } from './model/advice.ts';
import type { Backlog, FrequentKey, Partition, Topic } from './model/backlog.ts';
import { lagOf, produceRateOf } from './model/consumer.ts';
import { partitioned } from './model/keys.ts';
import { rangeOwner } from './model/layouts.ts';
import { type Given, type Note, RETENTION_SECONDS_DEFAULT, type Situation } from './situation.ts';

export interface Numbers extends Given {
  readonly records: number;
  readonly produceRate: number | null;
  readonly consumeRate: number;
  readonly partitions: number;
  readonly consumers: number;
  readonly replicas: number;
  /** The lag of each partition, if it is not even. */
  readonly lags?: readonly number[];
  readonly peakRate?: number;
  /** The age of the oldest unread record. */
  readonly ageSeconds: number | null;
  /** How the flags were read. */
  readonly notes?: readonly Note[];
}

/** As in the capacity planner. */
const RECORD_BYTES_DEFAULT = 1024;
/** Of the largest lag of a consumer. */
const LITTLE_LAG_SHARE = 0.02;
const WAITING_SHARE_MIN = 0.75;

/** A topic whose settings cannot be read. It appends its assumptions to `notes`. */
export function assumedTopic(
  given: Given & Pick<Numbers, 'partitions' | 'replicas'>,
  ageSeconds: number,
  notes: Note[],
): Topic {
  const { retentionSeconds, retentionBytes, recordBytes, replicas } = given;
  const seconds = retentionSeconds ?? (ageSeconds < RETENTION_SECONDS_DEFAULT ? RETENTION_SECONDS_DEFAULT : Infinity);
  if (retentionBytes !== null && recordBytes === null) notes.push({ kind: 'default-bytes' });
  if (retentionSeconds === null) notes.push({ kind: seconds < Infinity ? 'default-retention' : 'retention-unchecked' });
  return {
    name: 'TOPIC',
    retention: { seconds, bytes: retentionBytes ?? Infinity },
    recordBytes: recordBytes ?? (retentionBytes === null ? null : RECORD_BYTES_DEFAULT),
    replicas,
    hashModulus: given.partitions,
  };
}

/** The key of `--hot-key` has no name. It belongs to the partition with the most lag. */
export function placedKeys(keys: Given['keys'], lags: readonly number[] = [0]): FrequentKey[] {
  const hash = lags.indexOf(largest(lags, (lag) => lag));
  return (keys ?? []).map((key) => (key.hash === 0 && key.label === '' ? { ...key, hash } : key));
}

export function situationOfNumbers(numbers: Numbers): Situation {
  const { records, consumers, consumeRate, ageSeconds } = numbers;
  const produceRate = numbers.produceRate ?? (ageSeconds ? records / ageSeconds : 0);
  const notes = [...(numbers.notes ?? [])];
  if (numbers.produceRate === null)
    notes.push(produceRate > 0 ? { kind: 'rate-from-age', value: produceRate } : { kind: 'no-producers' });
  const isStopped = consumers === 0 || notes.some(({ kind }) => kind === 'not-consuming');
  if (numbers.keys === null) notes.push({ kind: 'even-keys', value: Number(numbers.lags === undefined) });

  const parts = partitioned(placedKeys(numbers.keys, numbers.lags), numbers.partitions);
  const lags = numbers.lags ?? parts.map(({ share }) => records * share);
  // If the lag is all that arrived in its time, it shows where the traffic goes.
  const followsLag = numbers.keys === null && ageSeconds && records > WAITING_SHARE_MIN * produceRate * ageSeconds;
  const spans = parts.map(
    ({ share }, index) => numbers.ageSeconds ?? (produceRate * share > 0 ? lags[index]! / (produceRate * share) : 0),
  );
  const span = largest(spans, (each) => each);
  const topic = assumedTopic(numbers, span, notes);
  const { seconds } = topic.retention;
  if (numbers.ageSeconds === null && seconds < Infinity && records > 0)
    notes.push({
      kind: span === 0 ? 'age-unknown' : span > seconds ? 'age-at-retention' : 'age-from-rate',
      value: span,
    });

  const partitions = parts.map(
    ({ share, keys }, index): Partition => ({
      topic,
      index,
      member: isStopped ? null : `consumer-${rangeOwner(index, numbers.partitions, consumers) + 1}`,
      lag: lags[index]!,
      produceRate: produceRate * (followsLag ? lags[index]! / records : share),
      consumeRate,
      keys,
      written: [
        [-Math.min(spans[index]!, seconds), 0],
        [0, lags[index]!],
      ],
    }),
  );
  const backlog = { partitions, consumers, assignor: 'range' };
  if (numbers.peakRate && consumeRate > 0) notes.push(peakNote(backlog, numbers.peakRate / produceRate));
  return { backlog, notes, sampled: null };
}

function peakNote(backlog: Backlog, factor: number): Note {
  const partitions = backlog.partitions.map((each) => ({ ...each, produceRate: each.produceRate * factor }));
  const atPeak = { ...backlog, partitions, consumers: 0 };
  const unlimited = { downstreamRate: Infinity, dispatcherRate: Infinity, freeDiskBytes: Infinity };
  const value = consumersToKeepUp(atPeak, unlimited);
  return value === null ? { kind: 'peak-threads', value: threadsToKeepUp(atPeak) } : { kind: 'peak', value };
}

/** A consumer with little lag processes only what arrives, so the others account for the rest of the group's rate. */
export function rateOfOneConsumer(
  consumers: readonly (readonly Pick<Partition, 'lag' | 'produceRate'>[])[],
  groupRate: number,
): number {
  const little = LITTLE_LAG_SHARE * largest(consumers, lagOf);
  const arrivals = consumers.filter((each) => lagOf(each) < little).map(produceRateOf);
  let [rest, busy] = [groupRate, consumers.length];
  for (const rate of arrivals.sort((a, b) => a - b)) if (rate < rest / busy) [rest, busy] = [rest - rate, busy - 1];
  return rest / busy;
}
