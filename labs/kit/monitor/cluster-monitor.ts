/**
 * Polls a Kafka cluster and keeps a bounded history of its offsets.
 *
 * Polls never overlap. To limit the load on the cluster, the pause after a poll is ten times its duration, up to
 * `REST_MS_MAX`. If a request fails, its previous result is kept and the rest of the poll continues.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin, GroupListing } from '@mqlab/core/client/admin/admin.ts';
import type { GroupType } from '@mqlab/core/client/admin/groups.ts';
import { partitionKey } from '@mqlab/core/client/consumer/topic-partition.ts';
import { Backlogs } from './backlogs.ts';
import { ClusterReader } from './cluster-reader.ts';
import { EMPTY_FACTS, type Facts, type OpenTransaction } from './facts.ts';
import { type GroupProgress, positionName, progressOf } from './group-progress.ts';
import { History } from './history.ts';
import { type DiskOutlook, type Warning, warningsOf } from './warnings.ts';

/** `OFFSETS` and `LAGS` have one sample per poll. `DAY` has one sample per minute. */
const OFFSETS = { slots: 120, seriesMax: 20_000 };
const LAGS = { slots: 600, seriesMax: 5_000 };
const DAY = { slots: 24 * 60, seriesMax: 2_000 };
const MINUTE_MS = 60_000;
const SLOW_MS = 15_000;
const SHARE_OF_TIME = 10;
const REST_MS_MAX = 10_000;
const PROBLEMS_MAX = 20;
/** A disk must be observed for this long before its growth is estimated. */
const DISK_MS_MIN = 5 * 60_000;

export const diskName = (broker: number, path: string): string => `disk ${broker} ${path}`;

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
  readonly #reader: ClusterReader;
  readonly #backlogs = new Backlogs((counts) => this.#reader.countRecords(counts, this.facts.topics));
  readonly #now: () => number;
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
    this.#now = now;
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
    const isSlow = this.#now() - this.#slowAt >= SLOW_MS;
    try {
      const reader = this.#reader;
      // Brokers without KRaft have no quorum.
      const quorum = reader.quorum().catch(() => null);
      const [cluster, topics] = await Promise.all([reader.cluster(), reader.topics()]);
      // Publish leaders and offline brokers now, because the next requests may wait for unresponsive brokers.
      this.facts = { ...this.facts, cluster, topics, quorum: await quorum };
      const before = this.facts;
      const [ends, { groups, isWhole }] = await Promise.all([reader.offsets(topics, 'latest'), reader.groups()]);
      // Keep the groups of an offline coordinator. Another broker takes them over soon.
      if (!isWhole)
        groups.push(...this.#listed.filter(({ groupId }) => groups.every((each) => each.groupId !== groupId)));
      this.#listed = groups;
      const [members, positions] = await Promise.all([
        reader.members(groups.map(({ groupId }) => groupId)),
        reader.positions(groups),
      ]);
      for (const { groupId, type, state } of groups) {
        const described = members.get(groupId);
        // The client cannot describe some group types, such as streams groups. Use the state from the listing.
        if (described?.state === 'Dead' && state !== 'Dead' && state !== '')
          members.set(groupId, { ...described, state, type: type as GroupType });
        keep(members, before.groups, groupId);
        keep(positions, before.positions, groupId);
      }
      for (const { name, partitions } of topics.values())
        for (const { index } of partitions) keep(ends, before.ends, partitionKey(name, index));
      const at = this.#now();
      const counted = await this.#backlogs.update({ at, positions, starts: before.starts, ends }, before.positions);
      this.facts = { ...this.facts, at, ends, groups: members, positions: counted };
      this.#remember();
      if (isSlow) await this.#slowRound();
    } catch (error) {
      this.#note(messageOf(error));
    }
    this.#progress.clear();
    this.facts = { ...this.facts, problems: [...this.#problems] };
    this.roundMs = performance.now() - began;
  }

  /** Fetches data that rarely changes or is expensive to compute. */
  async #slowRound(): Promise<void> {
    this.#slowAt = this.#now();
    const { topics, cluster, ends } = this.facts;
    const brokers = cluster!.brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId);
    const [starts, stable, logDirs, minInSync] = await Promise.all([
      this.#or(this.#reader.offsets(topics, 'earliest'), this.facts.starts),
      this.#or(this.#reader.offsets(topics, 'stable'), ends),
      this.#or(this.#reader.logDirs(brokers), this.facts.logDirs),
      this.#or(this.#reader.minInSync([...topics.keys()]), this.facts.minInSync),
    ]);
    this.facts = { ...this.facts, starts, logDirs, minInSync, waiting: this.#waitingAt(stable) };
    if (this.#now() - this.#minuteAt < MINUTE_MS) return;
    this.#minuteAt = this.#now();
    this.day.begin(this.#now());
    for (const [broker, dirs] of logDirs)
      for (const { path, usableBytes } of dirs)
        if (usableBytes >= 0) this.day.note(diskName(broker, path), usableBytes);
    for (const group of this.facts.groups.keys()) this.day.note(group, this.progress(group).lag);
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
        const sinceMs = last?.lastStableOffset === lastStableOffset ? last.sinceMs : this.#now();
        waiting.push({ topic: name, partition: index, lastStableOffset, logEndOffset, sinceMs });
      }
    return waiting;
  }

  #remember(): void {
    const { at, ends, positions, groups, topics } = this.facts;
    this.#progress.clear();
    const read = new Set<string>();
    this.offsets.positions.begin(at);
    for (const [group, own] of positions)
      for (const [key, { offset }] of own) {
        read.add(key);
        this.offsets.positions.note(positionName(group, key), offset);
      }
    this.offsets.ends.begin(at);
    for (const key of read) if (ends.has(key)) this.offsets.ends.note(key, ends.get(key)!);
    this.written.begin(at);
    for (const { name, partitions } of topics.values())
      this.written.note(
        name,
        partitions.reduce((sum, { index }) => sum + (ends.get(`${name}-${index}`) ?? 0), 0),
      );
    this.lags.begin(at);
    for (const group of groups.keys()) {
      const { lag, partitions } = this.progress(group);
      // The lag is unknown before the first commit.
      if (partitions.some((each) => each.lag !== null)) this.lags.note(group, lag);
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

/** Keeps the previous value if the current poll has none. */
function keep<T>(now: Map<string, T>, before: ReadonlyMap<string, T>, name: string): void {
  const last = before.get(name);
  if (last !== undefined && !now.has(name)) now.set(name, last);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** @deprecated Use `ClusterMonitor`. */
export const ClusterWatch = ClusterMonitor;
