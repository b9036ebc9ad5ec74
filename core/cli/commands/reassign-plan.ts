import type { TopicPartition } from '../../client/consumer/topic-partition.ts';

/** Plans `mqlab reassign --generate`: spreads replicas evenly over the brokers and keeps each replication factor. */
interface Placed extends TopicPartition {
  readonly replicas: readonly number[];
}

interface PlaceableBroker {
  readonly id: number;
  readonly rack: string | null;
}

/**
 * Assigns leaders round-robin. Followers come from other racks first, and shift by one after each round of leaders, so
 * that the same brokers are not always paired. Throws if there are fewer brokers than replicas.
 */
export function proposed(current: readonly Placed[], brokers: readonly PlaceableBroker[]): Placed[] {
  const ring = byRacksInTurn(brokers);
  return current.map(({ topic, partition, replicas: { length: count } }, i) => {
    if (count > ring.length)
      throw new Error(`${topic}-${partition} has ${count} replicas, but only ${ring.length} brokers are available`);
    const first = i % ring.length;
    const shift = Math.floor(i / ring.length);
    const leader = ring[first]!;
    const others = [...ring.slice(first + 1), ...ring.slice(0, first)];
    const turned = others.map((_, at) => others[(at + shift) % others.length]!);
    const replicas = [leader];
    while (replicas.length < count) {
      const racks = new Set(replicas.map(({ rack }) => rack));
      const left = turned.filter((each) => !replicas.includes(each));
      replicas.push(left.find(({ rack }) => !racks.has(rack)) ?? left[0]!);
    }
    return { topic, partition, replicas: replicas.map(({ id }) => id) };
  });
}

/** Orders brokers as a1 b1 c1 a2 b2 …, so that neighbors are in different racks. */
function byRacksInTurn(brokers: readonly PlaceableBroker[]): PlaceableBroker[] {
  const racks = Map.groupBy(
    brokers.toSorted((a, b) => a.id - b.id),
    ({ rack }) => rack ?? '',
  );
  const longest = Math.max(...[...racks.values()].map((each) => each.length));
  return Array.from({ length: longest }, (_, i) => [...racks.values()].flatMap((each) => each[i] ?? [])).flat();
}
