/** Replaces each partition of a request or response with its result. All calls start synchronously, in order. */
export function mapPartitions<Topic extends { readonly partitions: readonly unknown[] }, Result>(
  topics: readonly Topic[],
  resultOf: (topic: Topic, partition: Topic['partitions'][number]) => Promise<Result>,
): Promise<(Omit<Topic, 'partitions'> & { partitions: Result[] })[]> {
  return Promise.all(
    topics.map(async (topic) => ({
      ...topic,
      partitions: await Promise.all(topic.partitions.map((partition) => resultOf(topic, partition))),
    })),
  );
}
