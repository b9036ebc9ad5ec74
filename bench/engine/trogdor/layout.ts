/**
 * Assigns the producers and consumers to agents, one task per client.
 *
 * Invariants: the number of tasks per agent is bounded. Merging keeps the total of records and bytes per second, and
 * each group reads each partition of its topics exactly once.
 */

import { sum } from '@mqlab/core/support/lists.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { CreatedTopic } from '../generator.ts';

export interface ProducerSlot {
  readonly agent: string;
  readonly topic: CreatedTopic;
  /** At the peak. */
  readonly recordsPerSecond: number;
}

export interface Partition {
  readonly topic: string;
  readonly partition: number;
}

export interface ConsumerSlot {
  readonly agent: string;
  /** Group n reads every topic that has more than n groups. */
  readonly group: number;
  readonly partitions: readonly Partition[];
}

export interface Layout {
  readonly producers: readonly ProducerSlot[];
  readonly consumers: readonly ConsumerSlot[];
  /** Sentences on what was merged. */
  readonly merges: readonly string[];
}

interface Reader {
  readonly group: number;
  readonly partitions: Partition[];
  bytesPerSecond: number;
}

export const PRODUCERS_PER_AGENT_MAX = 100;
/** Trogdor allocates 16 MiB of histograms per consumer. */
export const CONSUMERS_PER_AGENT_MAX = 16;
/** Groups cannot share a consumer, so they may exceed the limit above. */
const GROUPS_PER_AGENT_MAX = 50;

const bytesPerSecondOf = (topic: CreatedTopic): number => topic.recordsPerSecond * topic.recordBytes;
const count = (value: number): string => value.toLocaleString('en-US');

/** @throws UsageError if there are too many groups. */
export function layOut(topics: readonly CreatedTopic[], agents: readonly string[]): Layout {
  const active = topics.filter(({ recordsPerSecond }) => recordsPerSecond > 0);
  const producersMax = PRODUCERS_PER_AGENT_MAX * agents.length;
  const written = mergeTopics(active, producersMax);
  const producerCounts = share(
    written.map((topic) => ({ wanted: topic.producers, load: bytesPerSecondOf(topic) })),
    producersMax,
  );
  const writers = written.flatMap((topic, at) => {
    const recordsPerSecond = topic.recordsPerSecond / producerCounts[at]!;
    const writer = { topic, recordsPerSecond, bytesPerSecond: recordsPerSecond * topic.recordBytes };
    return Array.from({ length: producerCounts[at]! }, () => writer);
  });
  const writtenByName = new Map(written.map((topic) => [topic.topic, topic]));
  const groups = groupsOf(topics.map((topic) => writtenByName.get(topic.topic) ?? { ...topic, recordsPerSecond: 0 }));
  const readers = mergeReaders(groups, agents.length);

  const merges: string[] = [];
  const [producersWanted, consumersWanted] = [sum(active.map(({ producers }) => producers)), groups.flat().length];
  if (written.length < active.length)
    merges.push(
      `Only ${count(written.length)} of the ${count(active.length)} topics receive records. ` +
        'They also carry the load of the smallest topics. Add agents to write to all of them.',
    );
  if (writers.length < producersWanted)
    merges.push(
      `The ${count(producersWanted)} producers are merged into ${count(writers.length)}, which send fewer ` +
        `and larger batches. An agent runs at most ${PRODUCERS_PER_AGENT_MAX}.`,
    );
  if (readers.length < consumersWanted)
    merges.push(
      `The ${count(consumersWanted)} consumers are merged into ${count(readers.length)}, which send fewer ` +
        'and larger fetch requests.',
    );
  return {
    producers: spread(writers, agents, PRODUCERS_PER_AGENT_MAX),
    consumers: spread(readers, agents.toReversed(), CONSUMERS_PER_AGENT_MAX),
    merges,
  };
}

/** A task writes to one topic. The load of each topic beyond the limit goes to a similar one. */
function mergeTopics(topics: readonly CreatedTopic[], limit: number): CreatedTopic[] {
  const sorted = topics.toSorted((a, b) => bytesPerSecondOf(b) - bytesPerSecondOf(a));
  const kept = sorted.slice(0, limit);
  const kindOf = (topic: CreatedTopic): string => `${topic.compression} ${topic.replicas} ${topic.consumerGroups}`;
  for (const topic of sorted.slice(limit)) {
    const similar = kept.filter((each) => kindOf(each) === kindOf(topic));
    const host = least(similar.length > 0 ? similar : kept, bytesPerSecondOf);
    const recordsPerSecond = host.recordsPerSecond + topic.recordsPerSecond;
    const recordBytes = (bytesPerSecondOf(host) + bytesPerSecondOf(topic)) / recordsPerSecond;
    kept[kept.indexOf(host)] = { ...host, recordsPerSecond, recordBytes };
  }
  return kept;
}

/** Returns the consumers of each group. */
function groupsOf(topics: readonly CreatedTopic[]): Reader[][] {
  const groups: Reader[][] = [];
  for (const topic of topics) {
    for (let group = 0; group < topic.consumerGroups; group++) {
      const length = Math.max(1, Math.min(topic.consumers, topic.partitions));
      const readers = Array.from({ length }, (): Reader => ({ group, partitions: [], bytesPerSecond: 0 }));
      for (let partition = 0; partition < topic.partitions; partition++) {
        const reader = readers[partition % length]!;
        reader.partitions.push({ topic: topic.topic, partition });
        reader.bytesPerSecond += bytesPerSecondOf(topic) / topic.partitions;
      }
      groups[group] ??= [];
      groups[group]!.push(...readers);
    }
  }
  return groups;
}

function mergeReaders(groups: readonly (readonly Reader[])[], agentCount: number): Reader[] {
  if (groups.length > GROUPS_PER_AGENT_MAX * agentCount)
    throw new UsageError(
      `--trogdor: ${count(groups.length)} consumer groups need ${Math.ceil(groups.length / GROUPS_PER_AGENT_MAX)} ` +
        `agents, and the coordinator has ${agentCount}`,
    );
  const counts = share(
    groups.map((readers) => ({ wanted: readers.length, load: sum(readers.map((each) => each.bytesPerSecond)) })),
    CONSUMERS_PER_AGENT_MAX * agentCount,
  );
  return groups.flatMap((readers, group) => {
    const sorted = readers.toSorted((a, b) => b.bytesPerSecond - a.bytesPerSecond);
    const kept = sorted.slice(0, counts[group]);
    for (const reader of sorted.slice(counts[group])) {
      const host = least(kept, ({ bytesPerSecond }) => bytesPerSecond);
      host.partitions.push(...reader.partitions);
      host.bytesPerSecond += reader.bytesPerSecond;
    }
    return kept;
  });
}

/** Gives each entry one client, and each further client to the entry with the highest load per client. */
function share(entries: readonly { readonly wanted: number; readonly load: number }[], limit: number): number[] {
  const shares = entries.map((entry) => ({ ...entry, given: 1 }));
  for (let left = limit - shares.length; left > 0; left--) {
    const open = shares.filter(({ given, wanted }) => given < wanted);
    if (open.length === 0) break;
    least(open, ({ load, given }) => -load / given).given++;
  }
  return shares.map(({ given }) => given);
}

/** Places the largest client first, each on the agent with the least load that is below the limit. */
function spread<Client extends { readonly bytesPerSecond: number }>(
  clients: readonly Client[],
  agents: readonly string[],
  perAgentMax: number,
): (Client & { readonly agent: string })[] {
  const limit = Math.max(perAgentMax, Math.ceil(clients.length / agents.length));
  const loads = agents.map((agent) => ({ agent, bytesPerSecond: 0, clients: 0 }));
  return clients
    .toSorted((a, b) => b.bytesPerSecond - a.bytesPerSecond)
    .map((client) => {
      const open = loads.filter(({ clients }) => clients < limit);
      const load = least(open, ({ bytesPerSecond }) => bytesPerSecond);
      load.bytesPerSecond += client.bytesPerSecond;
      load.clients++;
      return { ...client, agent: load.agent };
    });
}

function least<Item>(items: readonly Item[], measure: (item: Item) => number): Item {
  return items.reduce((best, item) => (measure(item) < measure(best) ? item : best));
}
