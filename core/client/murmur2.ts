/**
 * Computes murmur2 exactly as Kafka's Java client does, so that both put a key in the same partition.
 *
 * @param bytes The serialized key.
 * @returns A signed 32-bit hash.
 */
export function murmur2(bytes: Uint8Array): number {
  const length = bytes.length;
  const multiplier = 0x5bd1e995;
  let hash = 0x9747b28c ^ length;
  const wordsEnd = length & ~3;
  for (let at = 0; at < wordsEnd; at += 4) {
    let word = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    word = Math.imul(word, multiplier);
    word ^= word >>> 24;
    word = Math.imul(word, multiplier);
    hash = Math.imul(hash, multiplier) ^ word;
  }
  const tail = length & 3;
  if (tail === 3) hash ^= bytes[wordsEnd + 2]! << 16;
  if (tail >= 2) hash ^= bytes[wordsEnd + 1]! << 8;
  if (tail >= 1) hash = Math.imul(hash ^ bytes[wordsEnd]!, multiplier);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, multiplier);
  return (hash ^ (hash >>> 15)) | 0;
}

/**
 * Computes the partition of a key, as the default partitioner of Kafka's Java client does.
 *
 * @param key The serialized key.
 * @param partitionCount The number of partitions of the topic.
 * @returns The partition number.
 */
export function partitionForKey(key: Uint8Array, partitionCount: number): number {
  return (murmur2(key) & 0x7fff_ffff) % partitionCount;
}
