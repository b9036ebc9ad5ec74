import { keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { UsageError } from '../../support/usage-error.ts';
import { readJson } from '../kit/text-file.ts';

/** Reads the JSON files of Kafka's admin scripts: `{"version":1,"partitions":[{"topic":"t","partition":0,…}]}`. */
type FilePartition = TopicPartition & Readonly<Record<string, unknown>>;

/** Throws UsageError for an invalid or duplicate partition. */
export function readPartitions(flag: string, path: string): readonly FilePartition[] {
  const file = readJson(flag, path) as { version?: unknown; partitions?: unknown } | null;
  if (typeof file !== 'object' || file === null || !Array.isArray(file.partitions))
    throw new UsageError(
      `${flag} ${path}: "partitions" is missing; expected {"version":1,"partitions":[{"topic":"t","partition":0}]}`,
    );
  if (file.version !== undefined && file.version !== 1)
    throw new UsageError(`${flag} ${path}: unsupported version ${JSON.stringify(file.version)}, expected 1`);
  const seen = new Set<string>();
  for (const [i, each] of (file.partitions as FilePartition[]).entries()) {
    const isSound = typeof each?.topic === 'string' && Number.isInteger(each.partition) && each.partition >= 0;
    if (!isSound) throw new UsageError(`${flag} ${path}: partitions[${i}] requires "topic" and "partition"`);
    if (seen.has(keyOf(each))) throw new UsageError(`${flag} ${path}: ${keyOf(each)} is listed twice`);
    seen.add(keyOf(each));
  }
  return file.partitions as FilePartition[];
}

/** Reads an integer field of a partition entry. */
export function numberIn(flag: string, path: string, each: FilePartition, name: string, min: number): number {
  const value = each[name];
  if (Number.isSafeInteger(value) && (value as number) >= min) return value as number;
  throw new UsageError(`${flag} ${path}: ${keyOf(each)} requires "${name}", an integer of at least ${min}`);
}

/** Parses `1,2,3`. */
export function brokerIds(flag: string, text: string): number[] {
  const ids = text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
  const bad = ids.find((each) => !/^\d{1,9}$/.test(each));
  if (bad !== undefined || ids.length === 0)
    throw new UsageError(`${flag} ${text}: expected comma-separated broker IDs, such as 1,2,3`);
  return [...new Set(ids.map(Number))];
}
