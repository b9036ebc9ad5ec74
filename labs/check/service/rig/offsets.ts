/** Where the messages are in each topic, and how far each consumer group has committed. */

import type { SentCommit } from '../broker-terms.ts';
import type { Clock } from '../clock.ts';
import type { StrayCommits } from '../judge/context.ts';
import type { Records } from '../judge/history.ts';
import { MEMBER_SILENCE_MS } from '../timing.ts';
import type { Consumption, Placed, Reader } from './consumption.ts';
import { laneOf, type Place } from './place.ts';

const SENT_COMMITS_MAX = 100;

interface GroupUser {
  readonly service: string;
  readonly isAlive: boolean;
  readonly startedAtMs: number;
  readonly readyAtMs: number | null;
}

export class Offsets<Message extends Placed> implements Consumption {
  readonly inputs: ReadonlySet<string>;

  readonly pipeline: Set<string>;
  /** By topic and partition, the message at each offset. */
  readonly #logs = new Map<string, (Message | undefined)[][]>();
  /** By topic and group, the committed offset of each partition. */
  readonly #committed = new Map<string, Map<string, number[]>>();
  /** By partition, an offset that a member had committed before it committed a lower one. */
  readonly #rewoundFrom = new Map<string, number>();
  /** By topic, the groups that have asked for its offsets, and whether each has run beside another. */
  readonly #readers = new Map<string, Map<string, boolean>>();
  readonly #users = new Map<string, GroupUser>();
  readonly #newest = new Map<string, GroupUser>();
  /** The number of commits at the last record of an input partition, and past it. */
  readonly #commits = { short: 0, full: 0 };
  /** By group and lane, the commits that the broker has responded to. */
  readonly #sent = new Map<string, { readonly commit: SentCommit; readonly count: number }>();
  readonly #partitions: number;
  readonly #clock: Clock;

  constructor(inputs: readonly string[], partitions: number, clock: Clock) {
    this.#clock = clock;
    this.#partitions = partitions;
    this.inputs = new Set(inputs);
    this.pipeline = new Set(inputs);
    for (const topic of inputs) this.logOf(topic, partitions - 1);
  }

  partitionsOf(topic: string): (Message | undefined)[][] {
    return this.#logs.get(topic) ?? this.#logs.set(topic, []).get(topic)!;
  }

  logOf(topic: string, partition: number): (Message | undefined)[] {
    const partitions = this.partitionsOf(topic);
    while (partitions.length <= partition) partitions.push([]);
    return partitions[partition]!;
  }

  /** The end of each partition of the pipeline, as far as it holds messages. */
  get ends(): Place[] {
    return [...this.pipeline].flatMap((topic) =>
      this.partitionsOf(topic).map(({ length }, partition) => ({ topic, partition, offset: length })),
    );
  }

  get isAllCommitted(): boolean {
    return this.isCaughtUp([]);
  }

  isCaughtUp(readers: readonly Reader[]): boolean {
    return this.ends.every(
      ({ topic, partition, offset }) =>
        this.committed(topic, partition) >= offset ||
        readers.some(({ positions }) => positions.get(`${topic}-${partition}`)! >= offset),
    );
  }

  /** A log routes nothing by itself. */
  roleOf(): undefined {}

  /** Whether the service commits the offset of its last record, and not the next one. */
  get isOneShort(): boolean {
    return this.#commits.short > 2 && this.#commits.full === 0;
  }

  place(message: Message, place: Place): void {
    const { topic, partition, offset } = place;
    this.logOf(topic, partition)[offset] ??= message;
    const isKnown = message.places.some(
      (each) => each.offset === offset && each.partition === partition && each.topic === topic,
    );
    if (!isKnown) message.places.push({ topic, partition, offset });
  }

  /** The messages of a partition from offset `from` up to `end`, which is excluded. */
  recordsBefore(end: Place, from: number): Records {
    const messages = this.logOf(end.topic, end.partition).slice(from, Math.max(from, end.offset));
    return {
      ...laneOf(end),
      records: messages.flatMap((each, at) => (each ? { id: each.id, position: from + at } : [])),
    };
  }

  onGroup(group: string, instance: GroupUser): void {
    this.#users.set(group, instance);
  }

  onReady(instance: GroupUser): void {
    this.#newest.set(instance.service, instance);
  }

  /** Returns the group's previous offset. */
  commit(group: string, { topic, partition, offset }: Place): number {
    const groups = this.#committed.get(topic) ?? new Map<string, number[]>();
    const offsets = groups.get(group) ?? [];
    const previous = offsets[partition] ?? 0;
    offsets[partition] = offset;
    const lag = this.inputs.has(topic) ? this.logOf(topic, partition).length - offset : Number.POSITIVE_INFINITY;
    if (lag <= 1 && offset > previous) this.#commits[lag === 1 ? 'short' : 'full']++;
    this.#committed.set(topic, groups.set(group, offsets));
    return previous;
  }

  onCommitResponse(group: string, place: Place, error?: string): void {
    const commit = { ...laneOf(place), group, ...(error && { error }) };
    const key = `${group} ${commit.lane}`;
    const { count = 0 } = this.#sent.get(key) ?? {};
    if (count > 0 || this.#sent.size < SENT_COMMITS_MAX) this.#sent.set(key, { commit, count: count + 1 });
  }

  /** The commits for another topic that is read do not count, and neither does a partition that a fault has added. */
  get strayCommits(): StrayCommits | undefined {
    for (const topic of this.inputs) {
      const readers = [...(this.#readers.get(topic)?.keys() ?? [])];
      const sent = [...this.#sent.values()].filter(
        ({ commit: { source } }) => source === topic || !this.#readers.has(source),
      );
      for (let partition = 0; partition < this.#partitions && readers.length > 0 && sent.length > 0; partition++) {
        const own = laneOf({ topic, partition });
        const first = this.logOf(topic, partition).find((each) => each !== undefined);
        const isStored = (group: string): boolean => this.#committed.get(topic)?.get(group)?.[partition] !== undefined;
        if (first === undefined || readers.some(isStored)) continue;
        const count = sent.reduce((sum, each) => sum + each.count, 0);
        return { ...own, group: readers.at(-1)!, firstId: first.id, sent: sent.map(({ commit }) => commit), count };
      }
    }
    return undefined;
  }

  groupsOf(topic: string): string[] {
    return [...(this.#committed.get(topic)?.keys() ?? [])].filter((group) => !this.#isAbandoned(group));
  }

  /** The offset of one group, or the lowest among the groups that have committed in the topic. */
  committed(topic: string, partition: number, group?: string): number {
    const groups = group === undefined ? this.groupsOf(topic) : [group];
    const offsets = groups.map((each) => this.#committed.get(topic)?.get(each)?.[partition] ?? 0);
    return offsets.length === 0 ? 0 : Math.min(...offsets);
  }

  /** The offset up to which the service has declared a partition done, even if a member has taken its own commit back. */
  finished(place: Pick<Place, 'topic' | 'partition'>): number {
    const hasCommitted = (group: string): boolean => this.#committed.get(place.topic)?.has(group) === true;
    // One of several groups may still be at the beginning.
    if (
      [...(this.#readers.get(place.topic) ?? [])].some(
        ([group, isOneOfSeveral]) => isOneOfSeveral && !hasCommitted(group),
      )
    )
      return 0;
    return Math.max(this.committed(place.topic, place.partition), this.#rewoundFrom.get(laneOf(place).lane) ?? 0);
  }

  onReader(group: string, topic: string): void {
    const readers = this.#readers.get(topic) ?? new Map<string, boolean>();
    this.#readers.set(topic, readers.set(group, readers.get(group) ?? false));
    const running = [...readers.keys()].filter((each) => each === group || this.#users.get(each)?.isAlive);
    if (running.length > 1) for (const each of running) readers.set(each, true);
  }

  onRewind(from: Place): void {
    if (this.groupsOf(from.topic).length === 1) this.#rewoundFrom.set(laneOf(from).lane, from.offset);
  }

  isPast({ topic, partition, offset }: Place): boolean {
    return this.committed(topic, partition) > offset;
  }

  /** The places that a commit has to pass. A topic that the service reads without a group has none. */
  duePlaces({ places }: Placed): Place[] {
    return places.filter(({ topic }) => this.isCommittedIn(topic));
  }

  isCommittedIn(topic: string): boolean {
    return this.inputs.has(topic) || (this.pipeline.has(topic) && this.#committed.has(topic));
  }

  /** A group whose id is unique to a process ends with that process. */
  #isAbandoned(group: string): boolean {
    const user = this.#users.get(group);
    const newest = user && this.#newest.get(user.service);
    if (user === undefined || user.isAlive || newest === undefined || newest.startedAtMs <= user.startedAtMs)
      return false;
    return newest.isAlive && this.#clock.now() - newest.readyAtMs! > MEMBER_SILENCE_MS;
  }
}
