/** Finds the frequent keys in a sample, and spreads a partition's records over queues or partitions by key. */
import { isUtf8 } from 'node:buffer';
import { murmur2 } from '@mqlab/core/client/murmur2.ts';
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { type Backlog, type FrequentKey, NO_KEY, type Partition } from './backlog.ts';

const FREQUENT_KEYS_MAX = 2000;
/** Fewer records do not show a partition's own share. */
const SHARE_RECORDS_MIN = 100;
const LABEL_CHARACTERS_MAX = 40;

export const hashOf = (key: Uint8Array): number => murmur2(key) & 0x7fff_ffff;

/** Uses the high bits. The keys of one partition share `hash % partitions`, so a remainder would leave queues empty. */
export const queueOf = (hash: number, queues: number): number => Math.floor((hash * queues) / 2 ** 31);

/** The share of the records that have no frequent key. */
export function evenShareOf(keys: readonly FrequentKey[]): number {
  return Math.max(0, 1 - sum(keys, ({ share }) => share));
}

/** Records without a key have only their partition's order, so the partition's name is their key. */
export const keylessHashOf = ({ topic, index }: Partition): number => hashOf(Buffer.from(`${topic.name}-${index}`));

/** The frequent keys, and the records without a key as one more. */
export function orderedKeysOf(partition: Partition): readonly FrequentKey[] {
  const { keys, keyless } = partition;
  return keyless ? [...keys, { hash: keylessHashOf(partition), label: '', share: keyless }] : keys;
}

export function fullestQueueShare(keys: readonly FrequentKey[], queues: number): number {
  if (keys.length === 0) return 1 / queues;
  const byQueue = [...Map.groupBy(keys, ({ hash }) => queueOf(hash, queues)).values()];
  return evenShareOf(keys) / queues + largest(byQueue, (own) => sum(own, ({ share }) => share));
}

interface Tally {
  weight: number;
  /** Null while the key was seen only once, which says nothing about its frequency. */
  label: string | null;
}

/** Counts the keys of sampled records, by the number of their partition. */
export class KeyCounts {
  readonly #partitions = new Map<number, { weight: number; readonly keys: Map<number, Tally> }>();

  /** `weight` is the number of records that this one stands for. */
  add(partition: number, key: Buffer | null, weight = 1): void {
    const own = this.#partitions.get(partition) ?? { weight: 0, keys: new Map<number, Tally>() };
    this.#partitions.set(partition, own);
    own.weight += weight;
    if (key === null) return;
    const hash = hashOf(key);
    const known = own.keys.get(hash);
    if (known === undefined) own.keys.set(hash, { weight, label: null });
    else {
      known.weight += weight;
      known.label ??= labelOf(key);
    }
  }

  /** The most frequent key of each partition comes first. */
  frequent(): Map<number, FrequentKey[]> {
    const found: (FrequentKey & { readonly partition: number; readonly weight: number })[] = [];
    for (const [partition, own] of this.#partitions)
      for (const [hash, { weight, label }] of own.keys)
        if (label !== null) found.push({ partition, weight, hash, label, share: weight / own.weight });
    return Map.groupBy(found.sort((a, b) => b.weight - a.weight).slice(0, FREQUENT_KEYS_MAX), (key) => key.partition);
  }
}

function labelOf(key: Buffer): string {
  const start = key.subarray(0, 4 * (LABEL_CHARACTERS_MAX + 1));
  const isText = isUtf8(key) && !start.includes(0);
  const characters = [...(isText ? start.toString() : `0x${start.toString('hex')}`)];
  return characters.slice(0, LABEL_CHARACTERS_MAX).join('') + (characters.length > LABEL_CHARACTERS_MAX ? '…' : '');
}

/** Divides the frequent keys of a whole topic as the default partitioner does. `share` is the partition's share. */
export function partitioned(
  keys: readonly FrequentKey[],
  partitions: number,
): { readonly share: number; readonly keys: readonly FrequentKey[] }[] {
  const byPartition = Map.groupBy(keys, ({ hash }) => hash % partitions);
  const even = evenShareOf(keys) / partitions;
  return Array.from({ length: partitions }, (_, index) => {
    const own = byPartition.get(index) ?? [];
    const share = even + sum(own, (key) => key.share);
    return { share, keys: own.map((key) => ({ ...key, share: key.share / share })) };
  });
}

export const keylessShareOf = (hashes: readonly number[]): number =>
  sum(hashes, (hash) => Number(hash === NO_KEY)) / hashes.length;

/** Divides the keys of a whole topic among its partitions. A partition whose own records were seen to lack keys stays. */
export function withSequence(backlog: Backlog, hashes: readonly number[]): Backlog {
  const overall = keylessShareOf(hashes);
  const partitions = [...Map.groupBy(backlog.partitions, ({ topic }) => topic).values()].flatMap((own) => {
    const count = largest(own, ({ index }) => index + 1);
    let turn = 0;
    const parts = Map.groupBy(hashes, (hash) => (hash === NO_KEY ? turn++ : hash) % count);
    return own.map((each) => {
      if (each.keyless) return each;
      const part = parts.get(each.index) ?? [];
      const keyless = Math.min(
        evenShareOf(each.keys),
        part.length >= SHARE_RECORDS_MIN ? keylessShareOf(part) : overall,
      );
      return { ...each, keyless, sequence: Int32Array.from(part) };
    });
  });
  return { ...backlog, partitions };
}
