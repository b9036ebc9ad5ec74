import type { Clock, Timer } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { Fetch } from '../protocol/messages/01-fetch.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';
import type { SendOptions } from '../rpc/rpc-client.ts';
import { messageOf } from '../support/errors.ts';
import { type FetcherSettings, fetchRequest, wantedOf } from './fetch-request.ts';
import { FetcherSession, type WantedPartition } from './fetcher-session.ts';
import { beginAt, takeRecords, truncate, truncateToAgree } from './follower-log.ts';
import { EARLIEST, LATEST, leaderOffsets, type OffsetResult } from './leader-offsets.ts';
import { keyOf, type Partition } from './partition.ts';

/**
 * Fetches all partitions that follow one leader, and truncates logs that the leader reports as diverging (KIP-595).
 *
 * Invariants:
 * - One request is in flight at a time. A partition's part of the response is dropped if its leader epoch or log end
 *   offset has changed, so partitions may be added and removed during a request.
 * - Fetched records are appended straight from the receive buffer, before the request's promise resolves.
 * - A partition error delays or stops only that partition. A connection error delays all.
 * - After a truncation, nothing is appended until it is flushed, so that truncated records cannot reappear.
 */
type SendToBroker = <Req extends Fields, Res extends Fields>(
  brokerId: number,
  api: Api<Req, Res>,
  body: RequestInput<Api<Req, Res>>,
  options: SendOptions<ResponseOf<Api<Req, Res>>> & { readonly timeoutMs: number; readonly channel: string },
) => Promise<ResponseOf<Api<Req, Res>>>;

export interface FetcherOptions {
  readonly clock: Clock;
  readonly nodeId: number;
  /** This broker's own epoch. */
  brokerEpoch(): number;
  readonly send: SendToBroker;
  readonly settings: FetcherSettings;
  /** For partitions that are not in sync yet; default: no throttle. */
  readonly throttle?: FollowerThrottle;
  onProblem(message: string): void;
}

/** follower.replication.throttled.rate */
interface FollowerThrottle {
  /** How long the partition must not be fetched; 0: it may be fetched now. */
  waitMs(partition: Partition): number;
  record(partition: Partition, bytes: number): void;
}

const FLUSH_WAIT_MS_MAX = 100;

type PartitionAnswer = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

interface Followed {
  readonly partition: Partition;
  readonly key: string;
  readonly leaderEpoch: number;
  /** The earliest time of the next fetch. */
  readyAtMs: number;
  /** A flush is pending. */
  isSettling: boolean;
  /** Why fetching is stopped until the next leader epoch, or null. */
  stoppedBy: string | null;
  /** How far it was behind the leader's high watermark at the last response; −1: no response yet. */
  lag: number;
}

export class ReplicaFetcher {
  readonly leaderId: number;
  private readonly channel: string;
  private readonly options: FetcherOptions;
  private readonly session = new FetcherSession();
  private readonly followed = new Map<string, Followed>();
  private isRunning = false;
  private isClosed = false;
  /** The last request failed. Logged once, not at each retry. */
  private isBroken = false;
  /** The number of partitions with a pending flush, and how long the others wait for them. */
  private settling = 0;
  private flushWaitUntilMs = 0;
  private timer: Timer | null = null;
  private wake: (() => void) | null = null;

  constructor(leaderId: number, channel: string, options: FetcherOptions) {
    this.leaderId = leaderId;
    this.channel = channel;
    this.options = options;
  }

  get count(): number {
    return this.followed.size;
  }

  /** Follows the partition in its current leader epoch. Does nothing when it does already. */
  add(partition: Partition): void {
    const key = keyOf(partition);
    const before = this.followed.get(key);
    if (before?.partition === partition && before.leaderEpoch === partition.leaderEpoch) return;
    this.followed.set(key, {
      partition,
      key,
      leaderEpoch: partition.leaderEpoch,
      readyAtMs: 0,
      isSettling: false,
      stoppedBy: null,
      lag: -1,
    });
    if (!this.isRunning && !this.isClosed) {
      this.isRunning = true;
      void this.run();
    } else this.wakeUp();
  }

  remove(partition: Partition): void {
    const key = keyOf(partition);
    if (this.followed.get(key)?.partition === partition) this.followed.delete(key);
  }

  /** Why fetching the partition is stopped until the next leader epoch, or null. */
  stoppedBy(partition: Partition): string | null {
    return this.followed.get(keyOf(partition))?.stoppedBy ?? null;
  }

  get maxLag(): number {
    let lag = 0;
    for (const each of this.followed.values()) lag = Math.max(lag, each.lag);
    return lag;
  }

  close(): void {
    this.isClosed = true;
    this.followed.clear();
    this.wakeUp();
  }

  private async run(): Promise<void> {
    while (!this.isClosed) {
      const asked = this.ready();
      const flushWaitMs = this.msUntilFlushed();
      if (flushWaitMs > 0) await this.rest(flushWaitMs);
      else if (asked.size === 0) await this.rest(this.msUntilReady());
      else await this.fetch(asked);
    }
  }

  private ready(): Map<string, Followed> {
    const nowMs = this.options.clock.monotonic();
    const ready = new Map<string, Followed>();
    for (const each of this.followed.values()) {
      if (each.stoppedBy !== null || each.isSettling || each.readyAtMs > nowMs) continue;
      // Replicas that have caught up are not throttled, or they would leave the ISR.
      const heldMs = each.lag === 0 ? 0 : (this.options.throttle?.waitMs(each.partition) ?? 0);
      if (heldMs > 0) each.readyAtMs = nowMs + heldMs;
      else ready.set(each.key, each);
    }
    return ready;
  }

  private msUntilReady(): number {
    const nowMs = this.options.clock.monotonic();
    let waitMs = Number.POSITIVE_INFINITY;
    for (const each of this.followed.values()) {
      if (each.stoppedBy === null && !each.isSettling) waitMs = Math.min(waitMs, Math.max(0, each.readyAtMs - nowMs));
    }
    return waitMs;
  }

  /**
   * Waits briefly for pending flushes. A request without those partitions could be parked at the leader for
   * replica.fetch.wait.max.ms, and only the next one would acknowledge the flushed records. A slow disk does not hold
   * up the other partitions for longer.
   */
  private msUntilFlushed(): number {
    return this.settling === 0 ? 0 : Math.max(0, this.flushWaitUntilMs - this.options.clock.monotonic());
  }

  private async fetch(asked: ReadonlyMap<string, Followed>): Promise<void> {
    const { settings } = this.options;
    const wanted = new Map<string, WantedPartition>();
    for (const each of asked.values()) wanted.set(each.key, wantedOf(each.partition, each.key, each.leaderEpoch));
    const request = this.session.next(wanted);
    const { nodeId } = this.options;
    try {
      const outOfRange: Followed[] = [];
      const body = fetchRequest(request, nodeId, this.options.brokerEpoch(), settings);
      await this.send(Fetch, body, (response) => this.takeResponse(response, asked, wanted, outOfRange));
      if (outOfRange.length > 0) await this.findRange(outOfRange);
    } catch (error) {
      if (this.isClosed) return;
      this.session.broken();
      if (!this.isBroken) this.options.onProblem(`fetching from broker ${this.leaderId} failed: ${messageOf(error)}`);
      this.isBroken = true;
      this.delayAll();
    }
  }

  /** Adds the partitions that got OFFSET_OUT_OF_RANGE to `outOfRange`. */
  private takeResponse(
    response: ResponseOf<typeof Fetch>,
    asked: ReadonlyMap<string, Followed>,
    wanted: ReadonlyMap<string, WantedPartition>,
    outOfRange: Followed[],
  ): void {
    if (this.isClosed) return;
    const isSession = this.session.answered(response.errorCode, response.sessionId);
    if (!isSession && !isOfSession(response.errorCode))
      throw new Error(`the response has error code ${response.errorCode}`);
    this.isBroken = false;
    for (const { topicId, partitions } of response.responses) {
      for (const answer of partitions) {
        const key = keyOf({ topicId, partition: answer.partitionIndex });
        const one = asked.get(key);
        if (one === undefined) continue;
        // The leader assumes that this follower has received the high watermark, so reset the session.
        if (!this.isCurrent(one, wanted.get(key)!)) this.session.broken();
        else if (answer.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) outOfRange.push(one);
        else this.take(one, answer);
      }
    }
  }

  private send<Req extends Fields, Res extends Fields>(
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    onResponse?: (response: ResponseOf<Api<Req, Res>>) => void,
  ) {
    const { send, settings } = this.options;
    return send(this.leaderId, api, body, { timeoutMs: settings.requestTimeoutMs, channel: this.channel, onResponse });
  }

  /** Whether the partition is still in the state in which `wanted` was sent. */
  private isCurrent(one: Followed, wanted: WantedPartition): boolean {
    const { partition } = one;
    return (
      this.followed.get(one.key) === one &&
      partition.leaderEpoch === one.leaderEpoch &&
      !partition.isLeader &&
      partition.log.logEndOffset === wanted.fetchOffset
    );
  }

  private take(one: Followed, answer: PartitionAnswer): void {
    const { partition } = one;
    switch (answer.errorCode) {
      case ErrorCode.NONE:
        if (answer.divergingEpoch.endOffset >= 0) {
          this.tell(one, truncateToAgree(partition, answer.divergingEpoch));
          this.afterTruncation(one);
          // The high watermark in this response was not applied.
          this.session.broken();
        } else this.takeRecords(one, answer);
        return;
      case ErrorCode.FENCED_LEADER_EPOCH:
        // The leader is in a newer epoch. Wait for the metadata.
        one.stoppedBy = 'fenced';
        return;
      default:
        // Leader and follower learn of metadata changes at different times.
        this.delay(one);
    }
  }

  private takeRecords(one: Followed, answer: PartitionAnswer): void {
    const { partition } = one;
    const taken = takeRecords(partition, answer);
    switch (taken.kind) {
      case 'taken':
        one.lag = Math.max(0, answer.highWatermark - partition.log.logEndOffset);
        this.options.throttle?.record(partition, answer.records?.length ?? 0);
        if (taken.flushed !== null) this.settle(one, taken.flushed);
        // Moves to the end, so that a busy partition does not starve the others.
        if (answer.records !== null && answer.records.length > 0) {
          this.followed.delete(one.key);
          this.followed.set(one.key, one);
        }
        return;
      case 'corrupt':
        this.tell(one, `the leader sent corrupt records: ${taken.message}`);
        this.delay(one);
        return;
      case 'short':
        this.delay(one);
        return;
      case 'failed':
        this.stop(one, taken.message);
    }
  }

  private afterTruncation(one: Followed): void {
    const { log } = one.partition;
    if (log.offline !== null) this.stop(one, log.offline);
    else this.settle(one, log.truncationSettled());
  }

  /** The partition is not fetched until `done` has resolved. */
  private settle(one: Followed, done: Promise<void>): void {
    one.isSettling = true;
    if (this.settling++ === 0) this.flushWaitUntilMs = this.options.clock.monotonic() + FLUSH_WAIT_MS_MAX;
    done
      .then(
        () => {
          one.isSettling = false;
        },
        (error: unknown) => this.stop(one, messageOf(error)),
      )
      .finally(() => {
        this.settling--;
        this.wakeUp();
      });
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE. It requests the leader's log start and end offsets, and then truncates the log or
   * restarts it at the leader's start.
   */
  private async findRange(outOfRange: readonly Followed[]): Promise<void> {
    const latest = await this.listOffsets(outOfRange, LATEST);
    const behind: Followed[] = [];
    for (const one of outOfRange) {
      const leaderEnd = this.rangeOf(one, latest);
      if (leaderEnd === null) continue;
      if (leaderEnd < one.partition.log.logEndOffset) {
        this.tell(one, truncate(one.partition, leaderEnd));
        this.afterTruncation(one);
      } else behind.push(one);
    }
    if (behind.length === 0) return;
    const earliest = await this.listOffsets(behind, EARLIEST);
    for (const one of behind) {
      const leaderStart = this.rangeOf(one, earliest);
      if (leaderStart === null) continue;
      if (leaderStart > one.partition.log.logEndOffset) {
        beginAt(one.partition, leaderStart);
        this.afterTruncation(one);
      } else this.delay(one);
    }
  }

  private listOffsets(asked: readonly Followed[], timestamp: number): Promise<ReadonlyMap<string, OffsetResult>> {
    return leaderOffsets((api, body) => this.send(api, body), this.options.nodeId, asked, timestamp);
  }

  /** The offset; null when there is an error or the partition has changed. */
  private rangeOf(one: Followed, answers: ReadonlyMap<string, OffsetResult>): number | null {
    const { partition } = one;
    if (this.followed.get(one.key) !== one || partition.leaderEpoch !== one.leaderEpoch) return null;
    const answer = answers.get(one.key);
    if (answer?.errorCode === ErrorCode.NONE && answer.offset >= 0) return answer.offset;
    if (answer?.errorCode === ErrorCode.FENCED_LEADER_EPOCH) one.stoppedBy = 'fenced';
    else this.delay(one);
    return null;
  }

  private delay(one: Followed): void {
    one.readyAtMs = this.options.clock.monotonic() + this.options.settings.backoffMs;
  }

  private delayAll(): void {
    for (const one of this.followed.values()) this.delay(one);
  }

  private stop(one: Followed, reason: string): void {
    one.stoppedBy = reason;
    this.tell(one, `stopped fetching: ${reason}`);
  }

  private tell({ partition }: Followed, message: string | null): void {
    if (message !== null) this.options.onProblem(`${partition.topic}-${partition.partition}: ${message}`);
  }

  private rest(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.wake = resolve;
      if (delayMs !== Number.POSITIVE_INFINITY) {
        this.timer = this.options.clock.setTimer(delayMs, () => this.wakeUp());
      }
    });
  }

  private wakeUp(): void {
    this.timer?.cancel();
    this.timer = null;
    const { wake } = this;
    this.wake = null;
    wake?.();
  }
}

function isOfSession(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND ||
    errorCode === ErrorCode.INVALID_FETCH_SESSION_EPOCH ||
    errorCode === ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR
  );
}
