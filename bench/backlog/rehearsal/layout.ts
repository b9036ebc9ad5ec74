/** Maps the user's partitions and keys to those of a rehearsal. A target is a queue or a temporary partition. */

import { largest } from '@mqlab/core/support/lists.ts';
import { evenFraction } from '../even-sequence.ts';
import { type Backlog, NO_KEY, type Partition } from '../model/backlog.ts';
import type { Consumer } from '../model/consumer.ts';
import { evenShareOf, keylessHashOf, orderedKeysOf, queueOf } from '../model/keys.ts';
import { strideOf } from '../model/layouts.ts';
import type { Outcome } from '../model/remedies.ts';

const PARTITIONS_MAX = 256;

interface Source {
  readonly partition: Partition;
  /** The rehearsal's partition. */
  readonly index: number;
  /** The targets over which its infrequent keys spread, and the share of those keys that takes part. */
  readonly targets: readonly number[];
  readonly part: number;
}

export interface Layout {
  readonly partitions: number;
  readonly sources: readonly Source[];
  /** Undefined if that target does not take part. */
  readonly targetOf: (hash: number) => number | undefined;
  /** The share of a key's records that takes part, if its target does. */
  readonly keyPart: number;
  /** The partition that a handler reads for each load of each consumer. */
  readonly indexOf: (consumer: number, load: number) => number;
}

/** Numbers the partitions so that the application's assignor gives each consumer its own. Some may stay empty. */
export function direct(consumers: readonly Consumer[], queues: number): Layout {
  const width = Math.min(
    largest(consumers, ({ length }) => length),
    Math.floor(PARTITIONS_MAX / consumers.length),
  );
  // The application with queues uses the range assignor, and the plain consumer uses round-robin.
  const indexOf = (number: number, at: number): number =>
    queues > 1 ? number * width + (at % width) : (at % width) * consumers.length + number;
  const targets = Array.from({ length: queues }, (_, queue) => queue);
  return {
    partitions: width * consumers.length,
    sources: consumers.flatMap((consumer, number) =>
      consumer.map(({ partition }, at) => ({ partition: partition!, index: indexOf(number, at), targets, part: 1 })),
    ),
    targetOf: (hash) => queueOf(hash, queues),
    keyPart: 1,
    indexOf,
  };
}

/** @param kept The partitions of the temporary topic that take part. */
export function forwarded({ partitions }: Backlog, { name, size }: Outcome, kept: readonly number[]): Layout {
  const isByKey = name === 'fan-out';
  const numbers = new Map(kept.map((each, target) => [each, target]));
  return {
    partitions: Math.min(partitions.length, PARTITIONS_MAX),
    sources: partitions.map((partition, at) => {
      const stride = isByKey ? strideOf(partition.topic, size) : 1;
      const targets = [...kept.keys()].filter((target) => kept[target]! % stride === partition.index % stride);
      return { partition, index: at % PARTITIONS_MAX, targets, part: (targets.length * stride) / size };
    }),
    targetOf: (hash) => (isByKey ? numbers.get(hash % size) : hash % kept.length),
    keyPart: isByKey ? 1 : kept.length / size,
    indexOf: (number) => number,
  };
}

/** The records of one frequent key, those without a key, or all other records of a partition. */
export interface Stream {
  readonly partition: number;
  /** The other records have a list of the targets over which they spread. */
  readonly target: number | readonly number[];
  readonly isKeyless: boolean;
  /** Only the proportions among the streams matter. */
  readonly lag: number;
  readonly produceRate: number;
}

/** Adjacent streams get their exact share of the records together, even if each has only a few. */
export function streamsOf({ sources, targetOf, keyPart }: Layout, isForwarded: boolean): Stream[] {
  const rankOf = ({ target }: Stream): number => (typeof target === 'number' ? target : -1);
  return sources
    .flatMap(({ partition, index, targets, part }) => {
      const { lag, produceRate } = partition;
      const stream = (target: Stream['target'] | undefined, share: number, isKeyless: boolean): Stream[] =>
        target === undefined
          ? []
          : [{ partition: index, target, isKeyless, lag: lag * share, produceRate: produceRate * share }];
      const keys = orderedKeysOf(partition);
      return [
        ...keys.flatMap(({ hash, share }, at) => stream(targetOf(hash), share * keyPart, at === partition.keys.length)),
        ...stream(targets, evenShareOf(keys) * part, false),
      ];
    })
    .sort((a, b) => (isForwarded ? 0 : a.partition - b.partition) || rankOf(a) - rankOf(b));
}

export interface Replayed {
  readonly partition: number;
  /** Of the user's key, or `NO_KEY`. */
  readonly hash: number;
  readonly target: number;
}

/** This share of each partition's lag, with the keys in the order of the sample. Null if there is no sample. */
export function replayOf({ sources, targetOf, keyPart }: Layout, share: number): Replayed[] | null {
  if (sources.every(({ partition }) => partition.sequence === undefined)) return null;
  const records: Replayed[] = [];
  let owed = 0;
  for (const { partition, index } of sources) {
    const [hashAt, keyless] = [repeated(partition), keylessHashOf(partition)];
    owed += partition.lag * share * keyPart;
    for (let at = 0; owed > 0; at++, owed--) {
      const hash = hashAt(at);
      const target = targetOf(hash === NO_KEY ? keyless : hash);
      if (target !== undefined) records.push({ partition: index, hash, target });
    }
  }
  return records;
}

/** Each repetition of a sample has new infrequent keys of the same partition. */
function repeated({ sequence, keys, keyless = 0, index, topic: { hashModulus } }: Partition): (at: number) => number {
  const sample = sequence?.length ? sequence : [index, index];
  const frequent = new Set([NO_KEY, ...keys.map(({ hash }) => hash)]);
  const multiples = Math.floor(2 ** 31 / hashModulus);
  return (at) => {
    if (sample !== sequence && evenFraction(at) < keyless) return NO_KEY;
    const [hash, lap] = [sample[at % sample.length]!, Math.floor(at / sample.length)];
    if (frequent.has(hash)) return hash;
    return (hash + Math.floor(evenFraction(lap) * multiples) * hashModulus) % (multiples * hashModulus);
  };
}
