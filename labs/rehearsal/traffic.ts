/**
 * Generates the records of a rehearsal. It is deterministic, and each stream gets its share even of a short run.
 *
 * A key is replaced by one that hashes to the same queue or partition, so none of the user's data is written. In a stream,
 * an infrequent key has two adjacent records, because a key with one record could never be reordered.
 */

import { evenFraction } from '@mqlab/bench/backlog/even-sequence.ts';
import { NO_KEY } from '@mqlab/bench/backlog/model/backlog.ts';
import { hashOf, queueOf } from '@mqlab/bench/backlog/model/keys.ts';
import { usesTemporaryTopic } from '@mqlab/bench/backlog/model/remedies.ts';
import type { Scaled } from '@mqlab/bench/backlog/rehearsal/scale.ts';
import { countBelow } from '../kit/checkers/index-history.ts';

export interface Generated {
  readonly partition: number;
  readonly key: string | null;
  /** The record's number and its work factor. */
  readonly value: string;
}

/** The backlog comes first, and then new records without end. */
export function* traffic(run: Scaled): Generator<Generated, never> {
  const { streams, records, consumers, replay } = run;
  const isForwarded = usesTemporaryTopic(run.remedy);
  const [newKey, newValue] = [keyFactory(run), valueFactory()];
  const [ofBacklog, ofArrivals] = (['lag', run.produceRate > 0 ? 'produceRate' : 'lag'] as const).map((field) => {
    let before = 0;
    return streams.map((stream) => (before += stream[field]));
  });
  const keys = new Map<number, string>();
  const turns = new Map<number, number>();
  const nextTarget = (partition: number, among: readonly number[], isNew: boolean): number => {
    // A consumer reads the backlog partition by partition, and new records from all of them at once.
    const source = isNew ? Math.floor((partition * consumers) / run.partitions) : partition;
    const of = isForwarded ? among[0]! : source;
    turns.set(of, (turns.get(of) ?? of) + 1);
    return among[turns.get(of)! % among.length]!;
  };
  const replaced = new Map<number, string | null>([[NO_KEY, null]]);
  for (const { partition, hash, target } of replay ?? []) {
    if (!replaced.has(hash)) replaced.set(hash, newKey(target));
    yield { partition, key: replaced.get(hash) ?? null, value: newValue(`${partition} ${target}`) };
  }
  for (let number = replay?.length ?? 0; ; number++) {
    const bounds = (number < records ? ofBacklog : ofArrivals)!;
    const at = countBelow(bounds, evenFraction(number + 1) * bounds.at(-1)!);
    const { partition, target, isKeyless } = streams[at]!;
    const key =
      keys.get(at) ?? newKey(typeof target === 'number' ? target : nextTarget(partition, target, number >= records));
    if (typeof target === 'number' || !keys.delete(at)) keys.set(at, key);
    yield { partition, key: isKeyless ? null : key, value: newValue(String(at)) };
  }
}

/** Equal handler times would hide races. Each pair of records in a series takes the mean time. */
function valueFactory(): (series: string) => string {
  const owed = new Map<string, number>();
  let number = 0;
  return (series) => {
    const factor = owed.get(series) ?? 0.5 + ((number * Math.SQRT2) % 1);
    if (!owed.delete(series)) owed.set(series, 2 - factor);
    return `${number++} ${factor.toFixed(2)}`;
  };
}

export const targetsOf = ({ remedy, consumers, queues }: Scaled): number =>
  usesTemporaryTopic(remedy) ? consumers : queues;

/** Returns a function that gives an unused key for a queue or partition. */
export function keyFactory(run: Scaled): (target: number) => string {
  const targets = targetsOf(run);
  const targetOf = (hash: number): number => (usesTemporaryTopic(run.remedy) ? hash % targets : queueOf(hash, targets));
  const unused = Array.from({ length: targets }, (): string[] => []);
  let count = 0;
  return (target) => {
    while (unused[target]!.length === 0) {
      const key = `key-${count++}`;
      unused[targetOf(hashOf(Buffer.from(key)))]!.push(key);
    }
    return unused[target]!.pop()!;
  };
}

/** From half to one and a half times the handler's mean time. */
export function workFactor(value: string): number {
  return Number(value.split(' ')[1]);
}
