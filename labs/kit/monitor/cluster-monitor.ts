/**
 * Polls a Kafka cluster and keeps a bounded history of its offsets.
 *
 * Polls never overlap. To limit the load on the cluster, the pause after a poll is ten times its duration, up to
 * `REST_MS_MAX`. If a request fails, the rest of the poll continues, and the offsets that it should have read are
 * unknown. Only the description of a group is kept, with its age.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { GroupDescription, GroupListing, GroupType } from '@mqlab/core/client/admin/groups.ts';
import { advanceOf, partitionsOf, totalOf } from '@mqlab/core/client/admin/lag.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import { messageOf } from '@mqlab/core/support/errors.ts';
import { Backlogs } from './backlogs.ts';
import { ClusterReader } from './cluster-reader.ts';
import { EMPTY_FACTS, type Facts, type OpenTransaction, offsetsIn } from './facts.ts';
import { type GroupProgress, positionName, progressOf } from './group-progress.ts';
import { History } from './history.ts';
import { type DiskOutlook, liveBrokers, type Warning, warningsOf } from './warnings.ts';

/** `OFFSETS` and `LAGS` have one sample per poll. `DAY` has one sample per minute. */
const OFFSETS = { slots: 120, seriesMax: 20_000 };
const LAGS = { slots: 600, seriesMax: 5_000 };
const DAY = { slots: 24 * 60, seriesMax: 2_000 };
const OFFSETS_TOPIC = '__consumer_offsets';
const MINUTE_MS = 60_000;
const SLOW_MS = 15_000;
const SHARE_OF_TIME = 10;
const REST_MS_MAX = 10_000;
const PROBLEMS_MAX = 20;
/** A disk must be observed for this long before its growth is estimated. */
const DISK_MS_MIN = 5 * 60_000;

/** For the monitor's admin client. It polls again soon, so it neither retries nor waits long. */
export const MONITOR_SETTINGS = { retries: '0', 'request.timeout.ms': '5000' } as const;

const diskName = (broker: number, path: string): string => `disk ${broker} ${path}`;

export class ClusterMonitor {
  readonly intervalMs: number;
  facts: Facts = EMPTY_FACTS;
  /** The duration of the last poll. */
  roundMs = 0;
  readonly offsets = { positions: new History(OFFSETS), ends: new History(OFFSETS) };
  /** `lags` is by group. `written` is the sum of the end offsets by topic. `day` has lags and free disk space. */
  readonly lags = new History(LAGS);
  readonly written = new History({ slots: OFFSETS.slots, seriesMax: LAGS.seriesMax });
  readonly day = new History(DAY);
  /** The last lag of each group that was known in all its partitions. */
  readonly lastLags = new Map<string, { readonly lag: number; readonly at: number }>();
  readonly #reader: ClusterReader;
  readonly #backlogs = new Backlogs((counts) => this.#reader.countRecords(counts, this.facts.topics));
  readonly now: () => number;
  readonly #progress = new Map<string, GroupProgress>();
  #problems = new Set<string>();
  #listed: readonly GroupListing[] = [];
  #slowAt = Number.NEGATIVE_INFINITY;
  #minuteAt = Number.NEGATIVE_INFINITY;
  readonly #ending = new AbortController();

  constructor(
    admin: Admin,
    { intervalMs, now = Date.now }: { readonly intervalMs: number; readonly now?: () => number },
  ) {
    this.intervalMs = intervalMs;
    this.now = now;
    this.#reader = new ClusterReader(admin, (problem) => this.#note(problem));
  }

  /** Polls until `stop` is called. */
  async run(): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      await this.round();
      // A poll that waited for an offline broker was slow without causing load.
      const restMs = this.#problems.size > 0 ? 0 : Math.min(REST_MS_MAX, this.roundMs * SHARE_OF_TIME);
      await pause(Math.max(this.intervalMs, restMs), undefined, { signal }).catch(() => {});
    }
  }

  stop(): void {
    this.#ending.abort();
  }

  /** Computed at most once per group and poll. */
  progress(group: string): GroupProgress {
    let found = this.#progress.get(group);
    if (found === undefined) this.#progress.set(group, (found = progressOf(group, this.facts, this.offsets)));
    return found;
  }

  groups(): GroupProgress[] {
    return [...this.facts.groups.keys()].map((group) => this.progress(group));
  }

  disks(): DiskOutlook[] {
    return [...this.facts.logDirs].flatMap(([broker, dirs]) =>
      dirs
        .filter(({ totalBytes, usableBytes }) => totalBytes > 0 && usableBytes >= 0)
        .map(({ path, totalBytes, usableBytes }) => {
          const { times, values } = this.day.read(diskName(broker, path));
          const ms = (times.at(-1) ?? 0) - (times[0] ?? 0);
          const perMs = ms < DISK_MS_MIN ? 0 : (values[0]! - values.at(-1)!) / ms;
          return { broker, path, totalBytes, usableBytes, seconds: perMs <= 0 ? null : usableBytes / perMs / 1000 };
        }),
    );
  }

  warnings(): readonly Warning[] {
    return warningsOf(this.facts, this.groups(), this.disks());
  }

  async round(): Promise<void> {
    const began = performance.now();
    this.#problems = new Set();
    const isSlow = this.now() - this.#slowAt >= SLOW_MS;
    try {
      await this.#poll(isSlow);
      if (isSlow) await this.#slowRound();
      const quorum = await this.#reader.quorum(liveBrokers(this.facts)[0]?.nodeId);
      this.facts = { ...this.facts, ...quorum };
    } catch (error) {
      this.#note(messageOf(error));
      const { at, cluster, groups, staleGroups } = this.facts;
      this.facts = {
        ...this.facts,
        isStale: true,
        unreachable: new Set(cluster?.brokers.map(({ nodeId }) => nodeId)),
        starts: new Map(),
        ends: new Map(),
        staleGroups: new Map([...groups.keys()].map((group) => [group, staleGroups.get(group) ?? at])),
        quorum: null,
        lacksController: false,
      };
    }
    this.#progress.clear();
    this.facts = { ...this.facts, problems: [...this.#problems] };
    this.roundMs = performance.now() - began;
  }

  async #poll(isSlow: boolean): Promise<void> {
    const [reader, before] = [this.#reader, this.facts];
    const metadata = () => Promise.all([reader.cluster(), reader.topics()]);
    // The first attempt may go to a broker that has just failed.
    const [cluster, topics] = await metadata().catch(metadata);
    const [starts, { groups, isWhole, unreachable }] = await Promise.all([
      reader.offsets(topics, 'earliest'),
      reader.groups(),
    ]);
    // Publish leaders and offline brokers now, because the next requests may wait for unresponsive brokers.
    this.facts = { ...before, cluster, topics, unreachable };
    // Keep the groups of an offline coordinator. Without another replica, no broker lists them.
    const isOffline = topics.get(OFFSETS_TOPIC)?.partitions.some(({ leader }) => leader < 0) ?? false;
    const listed = new Set(groups.map(({ groupId }) => groupId));
    if (!isWhole || isOffline) groups.push(...this.#listed.filter(({ groupId }) => !listed.has(groupId)));
    this.#listed = groups;
    const [members, positions] = await Promise.all([
      reader.members(groups.map(({ groupId }) => groupId)),
      reader.positions(groups),
    ]);
    const ends = await reader.offsets(topics, 'latest', unreachable);
    const staleGroups = new Map<string, number>();
    for (const listing of groups) {
      const { groupId, type, state } = listing;
      const described = members.get(groupId);
      // The client cannot describe some group types, such as streams groups. Use the state from the listing.
      if (described?.state === 'Dead' && state !== 'Dead' && state !== '')
        members.set(groupId, { ...described, state, type: type as GroupType });
      if (described !== undefined && positions.has(groupId)) continue;
      staleGroups.set(groupId, before.staleGroups.get(groupId) ?? (before.groups.has(groupId) ? before.at : 0));
      members.set(groupId, before.groups.get(groupId) ?? undescribed(listing));
      positions.set(groupId, before.positions.get(groupId) ?? new Map());
    }
    const now = {
      ...this.facts,
      at: this.now(),
      isStale: false,
      starts,
      ends,
      groups: members,
      positions,
      staleGroups,
    };
    // The sampled end offsets cannot date a record that is older than all of them.
    const isOld = (key: string, offset: number): boolean =>
      isSlow && offset < (this.offsets.ends.read(key).values[0] ?? 0);
    this.facts = { ...now, positions: await this.#backlogs.update(now, before.positions, isOld) };
    this.#remember(before);
  }

  /** Fetches data that rarely changes or is expensive to compute. */
  async #slowRound(): Promise<void> {
    this.#slowAt = this.now();
    const { topics, ends, unreachable } = this.facts;
    const brokers = liveBrokers(this.facts).map(({ nodeId }) => nodeId);
    const [stable, logDirs, minInSync] = await Promise.all([
      this.#or(this.#reader.offsets(topics, 'stable', unreachable), ends),
      this.#or(this.#reader.logDirs(brokers), this.facts.logDirs),
      this.#or(this.#reader.minInSync([...topics.keys()]), this.facts.minInSync),
    ]);
    this.facts = { ...this.facts, logDirs, minInSync, waiting: this.#waitingAt(stable) };
    if (this.now() - this.#minuteAt < MINUTE_MS) return;
    this.#minuteAt = this.now();
    this.day.begin(this.now());
    for (const [broker, dirs] of logDirs)
      for (const { path, usableBytes } of dirs)
        if (usableBytes >= 0) this.day.note(diskName(broker, path), usableBytes);
    for (const { group, lag } of this.groups()) if (lag !== null) this.day.note(group, lag);
  }

  #waitingAt(stable: ReadonlyMap<string, number>): OpenTransaction[] {
    const before = new Map(this.facts.waiting.map((each) => [`${each.topic}-${each.partition}`, each]));
    const waiting: OpenTransaction[] = [];
    for (const { name, partitions } of this.facts.topics.values())
      for (const { index } of partitions) {
        const key = `${name}-${index}`;
        const lastStableOffset = stable.get(key);
        const logEndOffset = this.facts.ends.get(key);
        if (lastStableOffset === undefined || logEndOffset === undefined || lastStableOffset >= logEndOffset) continue;
        const last = before.get(key);
        const sinceMs = last?.lastStableOffset === lastStableOffset ? last.sinceMs : this.now();
        waiting.push({ topic: name, partition: index, lastStableOffset, logEndOffset, sinceMs });
      }
    return waiting;
  }

  #remember(before: Facts): void {
    const { facts, offsets } = this;
    const { at, ends, positions, groups, topics, staleGroups } = facts;
    const isNew = (topic: string): boolean => before.topics.get(topic)?.topicId !== topics.get(topic)?.topicId;
    this.#progress.clear();
    for (const history of [offsets.positions, offsets.ends, this.written, this.lags]) history.begin(at);
    const read = new Map<string, string>();
    for (const [group, description] of groups) {
      // The rate of former members says nothing about the next, and an empty group's offsets can be reset.
      const hasEmptied = description.members.length === 0 && (before.groups.get(group)?.members.length ?? 0) > 0;
      for (const [key, { topic }] of partitionsOf(description, positions.get(group)!.values(), topics)) {
        read.set(key, topic);
        const [name, now] = [positionName(group, key), offsetsIn(facts, group, key)];
        if (hasEmptied || isNew(topic) || advanceOf(offsetsIn(before, group, key), now) === null)
          offsets.positions.forget(name);
        if (!staleGroups.has(group)) offsets.positions.note(name, now.committed ?? 0);
      }
    }
    for (const [key, topic] of read) noteEnd(offsets.ends, key, ends.get(key), isNew(topic));
    for (const { name, partitions } of topics.values()) {
      const written = totalOf(partitions.map(({ index }) => ends.get(partitionKey(name, index)) ?? null));
      noteEnd(this.written, name, written, isNew(name));
    }
    for (const group of this.lastLags.keys()) if (!groups.has(group)) this.lastLags.delete(group);
    for (const { group, lag } of this.groups()) {
      if (lag === null) continue;
      this.lags.note(group, lag);
      this.lastLags.set(group, { lag, at });
    }
  }

  async #or<T>(asked: Promise<T>, otherwise: T): Promise<T> {
    return asked.catch((error: unknown) => {
      this.#note(messageOf(error));
      return otherwise;
    });
  }

  #note(problem: string): void {
    if (this.#problems.size < PROBLEMS_MAX) this.#problems.add(problem);
  }
}

/** Notes an offset that never decreases while its log exists. */
function noteEnd(history: History, name: string, end: number | null | undefined, isNewLog: boolean): void {
  if (isNewLog || (end ?? Infinity) < (history.last(name) ?? 0)) history.forget(name);
  if (end !== null && end !== undefined) history.note(name, end);
}

/** Stands in for a group that is listed, but could never be described. */
function undescribed({ groupId, type, state, protocolType }: GroupListing): GroupDescription {
  const unknown = { assignor: '', coordinator: -1, members: [], epoch: null, targetEpoch: null };
  return { groupId, type: type as GroupType, state, protocolType, ...unknown };
}
