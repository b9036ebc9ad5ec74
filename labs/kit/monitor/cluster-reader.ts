/**
 * Reads the state of a cluster with one request per broker per resource type, regardless of the number of topics and
 * groups.
 *
 * It never modifies the cluster. A partial failure is reported to `onProblem` and does not affect the other results.
 */
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { ClusterDescription } from '@mqlab/core/client/admin/admin-calls.ts';
import { describeQuorum } from '@mqlab/core/client/admin/cluster.ts';
import type { GroupDescription, GroupListing } from '@mqlab/core/client/admin/groups.ts';
import type { LogDirDescription } from '@mqlab/core/client/admin/log-dirs.ts';
import { type ItemResults, isUnsupported } from '@mqlab/core/client/admin/parts.ts';
import { countRecords, type RecordCount } from '@mqlab/core/client/admin/record-counts.ts';
import { fetchMetadata, topicsIn } from '@mqlab/core/client/admin/topics.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';
import type { Facts, Position } from './facts.ts';

/** Limits how long an unresponsive broker delays the results of the others. */
const TIMEOUT_MS = 5_000;
/** Per broker and poll. */
const FETCHES_MAX = 4;

type Topics = ReadonlyMap<string, TopicMetadata>;

export class ClusterReader {
  readonly #admin: Admin;
  readonly #onProblem: (problem: string) => void;
  /** Brokers before 4.0 cannot list fenced brokers. */
  #asksFenced = true;

  constructor(admin: Admin, onProblem: (problem: string) => void) {
    this.#admin = admin;
    this.#onProblem = onProblem;
  }

  async cluster(): Promise<ClusterDescription> {
    try {
      return await this.#admin.describeCluster({ includeFencedBrokers: this.#asksFenced, timeoutMs: TIMEOUT_MS });
    } catch (error) {
      if (!this.#asksFenced || !isUnsupported(error)) throw error;
      this.#asksFenced = false;
      return this.cluster();
    }
  }

  async topics(): Promise<Topics> {
    const { calls } = this.#admin;
    const ask = () => fetchMetadata(calls, null);
    return this.#good(topicsIn(calls, await calls.retrying('metadata', ask, TIMEOUT_MS)));
  }

  /** Lists the offsets of every partition whose leader is not among `unreachable`. `stable` is the last stable offset. */
  async offsets(
    topics: Topics,
    at: 'earliest' | 'latest' | 'stable',
    unreachable?: ReadonlySet<number>,
  ): Promise<Map<string, number>> {
    const queries = [...topics.values()].flatMap(({ name, partitions }) =>
      partitions
        .filter(({ leader }) => leader >= 0 && !unreachable?.has(leader))
        .map(({ index }) => ({ topic: name, partition: index, at: at === 'stable' ? 'latest' : at }) as const),
    );
    const found = await this.#admin.listOffsetsEach(queries, {
      topics,
      timeoutMs: TIMEOUT_MS,
      isolationLevel: at === 'stable' ? 'read_committed' : 'read_uncommitted',
    });
    const offsets = new Map<string, number>();
    for (const [key, { offset }] of this.#good(found)) offsets.set(key, offset);
    return offsets;
  }

  /** `isWhole` is true if every broker has listed its groups. An `unreachable` broker has not even sent an error. */
  async groups(): Promise<{ groups: GroupListing[]; isWhole: boolean; unreachable: Set<number> }> {
    const byBroker = await this.#admin.listGroupsEach({ timeoutMs: TIMEOUT_MS });
    const good = this.#good(byBroker);
    const silent = [...byBroker].filter(([, result]) => result instanceof ClientError && result.code < 0);
    const unreachable = new Set(silent.map(([id]) => Number(id)));
    return { groups: [...good.values()].flat(), isWhole: good.size === byBroker.size, unreachable };
  }

  async members(groupIds: readonly string[]): Promise<Map<string, GroupDescription>> {
    return this.#good(await this.#admin.describeGroupsEach(groupIds, { timeoutMs: TIMEOUT_MS }));
  }

  async positions(groups: readonly GroupListing[]): Promise<Map<string, ReadonlyMap<string, Position>>> {
    const isShare = ({ type }: GroupListing): boolean => type.toLowerCase() === 'share';
    const idsOf = (each: readonly GroupListing[]): string[] => each.map(({ groupId }) => groupId);
    const options = { timeoutMs: TIMEOUT_MS };
    const [committed, starts] = await Promise.all([
      this.#admin.listConsumerGroupOffsetsEach(idsOf(groups.filter((each) => !isShare(each))), options),
      this.#admin.listShareGroupOffsetsEach(idsOf(groups.filter(isShare)), options),
    ]);
    const positions = new Map<string, ReadonlyMap<string, Position>>(this.#good(committed));
    for (const [group, parts] of this.#good(starts)) {
      const good = this.#good(parts);
      // A partition that is left out would look like one that the group has not started.
      if (good.size < parts.size) continue;
      const begun = [...good.values()].filter(({ startOffset }) => startOffset >= 0);
      positions.set(
        group,
        new Map(
          begun.map(({ topic, partition, startOffset, lag }) => [
            partitionKey(topic, partition),
            { topic, partition, offset: startOffset, ...(lag < 0 ? {} : { lag }) },
          ]),
        ),
      );
    }
    return positions;
  }

  countRecords(counts: readonly RecordCount[], topics: Topics): Promise<void> {
    return countRecords(this.#admin.calls, counts, { topics, requestsMax: FETCHES_MAX, timeoutMs: TIMEOUT_MS });
  }

  async logDirs(brokers: readonly number[]): Promise<ReadonlyMap<number, readonly LogDirDescription[]>> {
    const found = this.#good(await this.#admin.describeLogDirsEach(brokers, { timeoutMs: TIMEOUT_MS }));
    return new Map([...found].map(([id, dirs]) => [Number(id), dirs]));
  }

  async minInSync(topics: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const resources = topics.map((name) => ({ type: 'topic', name }) as const);
    const options = { names: ['min.insync.replicas'], timeoutMs: TIMEOUT_MS };
    const found = this.#good(await this.#admin.describeConfigsEach(resources, options));
    return new Map(
      [...found].map(([key, entries]) => [
        key.slice('topic:'.length),
        Number(entries.find(({ name }) => name === options.names[0])?.value ?? 1),
      ]),
    );
  }

  /** Without a controller, this request blocks its connection until it times out. So it has a separate one. */
  async quorum(broker = -1): Promise<Pick<Facts, 'quorum' | 'lacksController'>> {
    const { calls } = this.#admin;
    try {
      const quorum = await describeQuorum(calls, { timeoutMs: TIMEOUT_MS }, calls.connections.link(broker, 'quorum'));
      return quorum.leaderId < 0 ? { quorum: null, lacksController: true } : { quorum, lacksController: false };
    } catch (error) {
      // Brokers without KRaft have no quorum, and the request needs a permission. Neither error is retriable.
      return {
        quorum: null,
        lacksController: error instanceof ClientError && (error.retriable || error.kind === 'TIMEOUT'),
      };
    }
  }

  /** Returns the successful results. Reports one problem per kind of error. */
  #good<T>(results: ItemResults<T>): Map<string, T> {
    const good = new Map<string, T>();
    const failed = new Map<string, { message: string; count: number }>();
    for (const [part, result] of results) {
      if (!(result instanceof ClientError)) good.set(part, result);
      else if (failed.has(result.kind)) failed.get(result.kind)!.count++;
      else failed.set(result.kind, { message: result.message, count: 1 });
    }
    for (const { message, count } of failed.values())
      this.#onProblem(count === 1 ? message : `${message} (and ${count - 1} more)`);
    return good;
  }
}
