/** The default key partitioners of several clients. Each depends only on the key and the partition count. */
import { crc32 } from 'node:zlib';
import { murmur2, partitionForKey } from '@mqlab/core/client/murmur2.ts';

export type KeyHash = (key: string, partitions: number) => number;

// #excerpt hashes
/** The Java client, kafkajs since 2.0, and mqlab: murmur2 with the sign bit cleared. */
export const javaHash: KeyHash = (key, partitions) => partitionForKey(Buffer.from(key), partitions);

/** @platformatic/kafka: murmur2 as an unsigned integer. */
export const unsignedHash: KeyHash = (key, partitions) => (murmur2(Buffer.from(key)) >>> 0) % partitions;

/** librdkafka (`consistent_random`): CRC32. */
export const librdkafkaHash: KeyHash = (key, partitions) => crc32(key) % partitions;
// #end
