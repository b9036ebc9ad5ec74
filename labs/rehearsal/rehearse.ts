/**
 * Follows the actions of a scaled remedy on a broker of its own, kills a consumer and a dispatcher, and checks the history.
 * Its records do not age, so it leaves out the actions against expiry.
 *
 * Invariant: it never connects to the user's cluster.
 */

import type { Point } from '@mqlab/bench/backlog/model/backlog.ts';
import type { Kill, Rehearsal } from '@mqlab/bench/backlog/rehearsal/result.ts';
import type { Scaled } from '@mqlab/bench/backlog/rehearsal/scale.ts';
import type { Action, Role, Start } from '@mqlab/bench/backlog/remedy/actions.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import type { Environment } from '../catalog/backlog/app/environment.ts';
import { Places } from '../kit/application/group-progress.ts';
import { QUICK_GROUPS } from '../kit/application/group-settings.ts';
import type { AdminDriver, PolledRecord } from '../kit/drivers/driver.ts';
import { openTarget } from '../kit/targets/open-target.ts';
import type { Target } from '../kit/targets/target.ts';
import { applicationOf, DISPATCHER_POLLS, LAYOUT, pollRecordsOf } from './applications.ts';
import { Ledger } from './ledger.ts';
import { launch, type Running } from './processes.ts';
import { workFactor } from './traffic.ts';

interface RehearsalOptions {
  readonly target: 'local' | 'sim';
  readonly onProgress?: (seconds: number, lag: number) => void;
}

const TICK_MS = 100;
/** The records for the original consumers, after the switch back. */
const LATE_RECORDS = 4;
/** The lag of each temporary consumer at the switch back. */
const LITTLE_LAG_POLLS = 4;
const DISPATCHERS_MAX = 8;
/** After this time without progress, the remaining records count as lost. */
const STALL_MS = 20_000;
/** A handler's time varies, so a group that needs no rate limit can be this much faster for a while. */
const RATE_TOLERANCE = 1.1;
const RUN_MS_MAX = 600_000;

/** The group of a remedy that starts nothing. */
const AS_IT_IS: Start = {
  kind: 'start',
  role: 'consumers',
  group: '',
  topics: [],
  count: null,
  settings: {},
  commit: 'after-poll',
};

export async function rehearse(run: Scaled, options: RehearsalOptions): Promise<Rehearsal> {
  const target = await openTarget(options.target, { seed: 1, broker: QUICK_GROUPS });
  try {
    return await target.run(async () => {
      const operator = target.app('operator');
      const client = operator.client('mqlab');
      const [admin, ledger] = [await client.admin(), new Ledger(target, run, await client.producer())];
      await admin.createTopic(LAYOUT.source.topic, run.partitions);
      await ledger.fill(operator);
      return new Drain(target, run, options, admin, ledger).result();
    }, RUN_MS_MAX);
  } finally {
    await target.close();
  }
}

class Drain {
  readonly #target: Target;
  readonly #run: Scaled;
  readonly #options: RehearsalOptions;
  readonly #admin: AdminDriver;
  readonly #ledger: Ledger;
  readonly #running = new Map<Role, readonly Running[]>();
  readonly #kills: Kill[] = [];
  readonly #points: Point[] = [];
  #began = Infinity;
  #measuredSeconds: number | null = null;
  /** The rate limiter that all handlers share. */
  readonly #limiter = { gapMs: 0, nextAt: 0 };
  #calls = 0;
  #callsPerSecond = 0;

  constructor(target: Target, run: Scaled, options: RehearsalOptions, admin: AdminDriver, ledger: Ledger) {
    [this.#target, this.#run, this.#options, this.#admin, this.#ledger] = [target, run, options, admin, ledger];
  }

  async result(): Promise<Rehearsal> {
    const [run, ledger] = [this.#run, this.#ledger];
    for (const action of run.procedure.actions) await this.#follow(action);
    await this.#until(async () => ledger.waiting.size === 0);
    for (const role of this.#running.keys()) await this.#stop(role);

    const [counts, callsPerSecond] = [ledger.counts(), this.#callsPerSecond / run.rateFactor];
    const broken = {
      loss: counts.lost > 0,
      order: counts.reordered > 0 && run.procedure.order !== 'lost',
      downstream: callsPerSecond > RATE_TOLERANCE * run.downstreamRate,
    };
    return {
      run,
      measuredSeconds: this.#measuredSeconds,
      ...counts,
      callsPerSecond,
      failures: (['loss', 'order', 'downstream'] as const).filter((promise) => broken[promise]),
      kills: this.#kills,
      points: this.#points,
    };
  }

  async #follow(action: Action): Promise<void> {
    const [run, ledger] = [this.#run, this.#ledger];
    switch (action.kind) {
      case 'limit-rate':
        this.#limiter.gapMs = 1000 / (action.callsPerSecond * run.rateFactor);
        return;
      case 'create-topic':
        return this.#admin.createTopic(LAYOUT.temporary.topic, run.consumers, action.settings);
      case 'delete-topic':
        return this.#admin.deleteTopic(LAYOUT.temporary.topic);
      case 'start':
        return this.#start(action);
      case 'stop':
        await this.#stop(action.role);
        return action.role === 'dispatchers' ? ledger.produceUpTo(ledger.produced + LATE_RECORDS) : undefined;
      case 'drain':
        return this.#until(() => this.#hasNoLag(LAYOUT.temporary));
      case 'watch':
        if (this.#running.size === 0) await this.#start(AS_IT_IS);
        this.#measuredSeconds = await this.#untilCaughtUp();
        if (!this.#running.has('dispatchers')) return;
        await ledger.produceUpTo(
          ledger.produced + Math.ceil(LITTLE_LAG_POLLS * pollRecordsOf(run) * this.#busyThreads),
        );
        return this.#until(() => this.#hasNoLag(LAYOUT.source));
    }
  }

  get #seconds(): number {
    return (this.#target.clock.monotonic() - this.#began) / 1000;
  }

  get #busyThreads(): number {
    return (this.#calls * this.#run.recordMs) / 1000 / this.#seconds;
  }

  async #start(start: Start): Promise<void> {
    const run = this.#run;
    const hasBegun = (): boolean => this.#began < Infinity;
    const partitions = start.role === 'workers' ? run.consumers : run.partitions;
    const isDispatcher = start.role === 'dispatchers';
    const count = hasBegun()
      ? 1
      : Math.min(start.count ?? Infinity, partitions, isDispatcher ? DISPATCHERS_MAX : run.consumers);
    let commits = 0;
    const kills = isDispatcher
      ? this.#killOnce('dispatcher', () => ++commits >= Math.min(DISPATCHER_POLLS, run.records) / 2)
      : this.#killOnce('consumer', () => this.#seconds > run.predictedSeconds / 4);
    const [places, names] = [new Places(), Array.from({ length: count }, (_, number) => `${start.role}-${number + 1}`)];
    const members = names.map((name) => {
      const handle = async (env: Environment, record: PolledRecord): Promise<void> => {
        await this.#call(env, record);
        this.#ledger.store[start.deduplicates ? 'applyOnce' : 'apply'](name, record);
      };
      return launch(
        this.#target,
        applicationOf(run, start, { onAssigned: places.noteOf(name), hasBegun, handle }),
        kills,
      );
    });
    this.#running.set(start.role, members);
    await places.until(
      this.#target.clock,
      () =>
        hasBegun() ||
        (names.every((name) => places.of(name) > 0) && sum(names, (name) => places.of(name)) === partitions),
    );
  }

  async #stop(role: Role): Promise<void> {
    await Promise.all(this.#running.get(role)?.map((each) => each.stop()) ?? []);
    this.#running.delete(role);
  }

  /** The handler's call to the downstream system. The limiter makes up for timers that are up to a tick late. */
  async #call(env: Environment, { partition, value }: PolledRecord): Promise<void> {
    const [limiter, now] = [this.#limiter, this.#target.clock.monotonic()];
    limiter.nextAt = Math.max(limiter.nextAt, now - TICK_MS, this.#began) + limiter.gapMs;
    await env.wait(Math.max(0, limiter.nextAt - now) + (this.#run.handlerMs[partition] ?? 0) * workFactor(value));
    this.#calls++;
  }

  /** Kills the first process of this role that commits when `isDue`. */
  #killOnce(role: Kill['role'], isDue: () => boolean): () => boolean {
    return () => {
      if (this.#kills.some((kill) => kill.role === role) || !isDue()) return false;
      this.#kills.push({ role, seconds: this.#seconds });
      return true;
    };
  }

  async #untilCaughtUp(): Promise<number | null> {
    const [{ records, produceRate, predictedSeconds, recordMs }, ledger, { clock }] = [
      this.#run,
      this.#ledger,
      this.#target,
    ];
    // Even without a backlog, a record waits for the one before it.
    const normalDelayMs = 3 * recordMs + 2 * TICK_MS;
    this.#began = clock.monotonic();
    for (; this.#seconds < 2 * predictedSeconds; await sleep(clock, TICK_MS)) {
      await ledger.produceUpTo(records + Math.floor(produceRate * this.#seconds));
      const seconds = this.#seconds;
      this.#points.push([seconds, ledger.waiting.size]);
      this.#callsPerSecond = Math.max(this.#callsPerSecond, this.#calls / (seconds + recordMs / 1000));
      this.#options.onProgress?.(seconds, ledger.waiting.size);
      const [oldest, sentAt] = ledger.waiting.entries().next().value ?? [String(records), Infinity];
      if (Number.parseInt(oldest, 10) >= records && clock.monotonic() - sentAt <= normalDelayMs) return seconds;
    }
    return null;
  }

  async #hasNoLag({ topic, group }: typeof LAYOUT.source): Promise<boolean> {
    const committed = new Map((await this.#admin.committed(group, topic)).map((each) => [each.partition, each.offset]));
    const logs = await this.#admin.offsets(topic);
    return logs.every(({ partition, start, end }) => Math.max(start, committed.get(partition) ?? 0) >= end);
  }

  /** Also returns if the group has stalled. */
  async #until(isDone: () => Promise<boolean>): Promise<void> {
    const { clock } = this.#target;
    const since = clock.monotonic();
    while (!(await isDone()) && clock.monotonic() < Math.max(since, this.#ledger.progressedAt) + STALL_MS)
      await sleep(clock, TICK_MS);
  }
}
