/**
 * Runs a scaled remedy on a broker of its own, kills a consumer and the dispatcher, and checks the history.
 *
 * Invariant: it never connects to the user's cluster.
 */
import type { Point } from '@mqlab/bench/capacity/drain/backlog.ts';
import { largest } from '@mqlab/bench/capacity/drain/lists.ts';
import { usesTemporaryTopic } from '@mqlab/bench/capacity/drain/remedies.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import { cutBackWhenDrained, untilNoLag } from '../../catalog/backlog/app/cut-back.ts';
import { dispatchByKey, dispatchRoundRobin } from '../../catalog/backlog/app/dispatcher.ts';
import { Store } from '../../catalog/backlog/app/store.ts';
import type { Dispatch } from '../../catalog/backlog/run-drain.ts';
import { Places } from '../../kit/application/group-progress.ts';
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { applyChecks } from '../../kit/checkers/check.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import type { CheckerName } from '../../kit/checkers/finding.ts';
import { keyOrder } from '../../kit/checkers/key-order.ts';
import type { PolledRecord, ProducerDriver } from '../../kit/drivers/driver.ts';
import { Recorder } from '../../kit/history/history.ts';
import { openTarget } from '../../kit/targets/open-target.ts';
import type { Target } from '../../kit/targets/target.ts';
import { consumerOf, DISPATCHER_POLLS, dispatcherOf, LAYOUT } from './applications.ts';
import { type Application, launch, type Running } from './processes.ts';
import type { Scaled } from './scale.ts';
import { type Generated, traffic } from './traffic.ts';

export interface Kill {
  readonly role: 'consumer' | 'dispatcher';
  readonly seconds: number;
}

export interface Rehearsal {
  readonly run: Scaled;
  /** Null if it had not caught up after twice the predicted time. */
  readonly measuredSeconds: number | null;
  readonly produced: number;
  readonly lost: number;
  readonly duplicated: number;
  /** The duplicates that the consumers dropped by their source offset. */
  readonly deduplicated: number;
  readonly reordered: number;
  readonly kills: readonly Kill[];
  /** The lag by seconds. */
  readonly points: readonly Point[];
}

export interface RehearsalOptions {
  readonly target: 'local' | 'sim';
  readonly onProgress?: (seconds: number, lag: number) => void;
  /** Replaces the remedy's dispatcher. */
  readonly dispatch?: Dispatch;
}

const TICK_MS = 100;
const SEND_RECORDS_MAX = 1000;
/** The records for the original consumers, after the switch back. */
const LATE_RECORDS = 4;
const RUN_MS_MAX = 600_000;

export async function rehearse(run: Scaled, options: RehearsalOptions): Promise<Rehearsal> {
  const target = await openTarget(options.target, { seed: 1, broker: QUICK_GROUPS });
  try {
    return await target.run(() => new Drain(target, run, options).result(), RUN_MS_MAX);
  } finally {
    await target.close();
  }
}

class Drain {
  readonly #target: Target;
  readonly #run: Scaled;
  readonly #options: RehearsalOptions;
  readonly #recorder: Recorder;
  readonly #traffic: Generator<Generated, never>;
  readonly #store: Store;
  readonly #places = new Places();
  /** When each unprocessed record was sent, oldest first. */
  readonly #waiting = new Map<string, number>();
  readonly #kills: Kill[] = [];
  readonly #points: Point[] = [];
  #began = Infinity;
  #produced = 0;
  #deduplicated = 0;

  constructor(target: Target, run: Scaled, options: RehearsalOptions) {
    [this.#target, this.#run, this.#options] = [target, run, options];
    this.#recorder = new Recorder(() => target.clock.monotonic());
    this.#traffic = traffic(run);
    this.#store = new Store(
      (process, { key, value }) => {
        this.#waiting.delete(value);
        this.#recorder.note(process, { type: 'effect', key, value, generation: -1 });
      },
      () => this.#deduplicated++,
    );
  }

  async result(): Promise<Rehearsal> {
    const run = this.#run;
    const isForwarded = usesTemporaryTopic(run.remedy);
    const client = this.#target.app('operator').client('mqlab');
    const [admin, producer] = [await client.admin(), await client.producer()];
    await admin.createTopic(LAYOUT.source.topic, run.partitions);
    if (isForwarded) await admin.createTopic(LAYOUT.temporary.topic, run.consumers);
    let consumers = await this.#startConsumers(isForwarded);
    const dispatcher = isForwarded ? await this.#startDispatcher() : null;

    const measuredSeconds = await this.#untilCaughtUp(producer);

    const how = { admin, wait: (ms: number) => sleep(this.#target.clock, ms), checkMs: TICK_MS };
    const stopWorkers = async (): Promise<void> => void (await Promise.all(consumers.map((each) => each.stop())));
    if (dispatcher !== null) {
      const startOldConsumers = (): void => {
        consumers = [launch(this.#target, this.#consumer('original', LAYOUT.source))];
      };
      await cutBackWhenDrained(LAYOUT, { ...how, stopDispatcher: dispatcher.stop, stopWorkers, startOldConsumers });
      await this.#produceUpTo(this.#produced + LATE_RECORDS, producer);
    }
    await untilNoLag(how, LAYOUT.source);
    await stopWorkers();
    this.#recorder.note('kit', { type: 'drained' });

    const results = applyChecks([effectCount(), keyOrder], this.#recorder);
    const count = (name: CheckerName): number => results.find(({ checker }) => checker === name)!.count;
    return {
      run,
      measuredSeconds,
      produced: this.#produced,
      lost: count('EFFECT-LOSS'),
      duplicated: count('EFFECT-DUPLICATE'),
      deduplicated: this.#deduplicated,
      reordered: count('KEY-ORDER'),
      kills: this.#kills,
      points: this.#points,
    };
  }

  get #seconds(): number {
    return (this.#target.clock.monotonic() - this.#began) / 1000;
  }

  #consumer(name: string, from: typeof LAYOUT.source): Application {
    const onProcessed = (record: PolledRecord): void =>
      this.#run.remedy === 'fan-out' ? this.#store.applyOnce(name, record) : this.#store.apply(name, record);
    return consumerOf(this.#run, from, { onAssigned: this.#places.noteOf(name), onProcessed });
  }

  /** Kills the first process of this role that commits when `isDue`. */
  #killOnce(role: Kill['role'], isDue: () => boolean): () => boolean {
    return () => {
      if (this.#kills.some((kill) => kill.role === role) || !isDue()) return false;
      this.#kills.push({ role, seconds: this.#seconds });
      return true;
    };
  }

  async #startConsumers(isForwarded: boolean): Promise<Running[]> {
    const { consumers, partitions, predictedSeconds } = this.#run;
    const names = Array.from({ length: consumers }, (_, number) => `consumer-${number + 1}`);
    const kills = this.#killOnce('consumer', () => this.#seconds > predictedSeconds / 4);
    const running = names.map((name) =>
      launch(this.#target, this.#consumer(name, isForwarded ? LAYOUT.temporary : LAYOUT.source), kills),
    );
    const share = isForwarded ? 1 : partitions / consumers;
    await this.#places.until(this.#target.clock, () => names.every((name) => this.#places.of(name) === share));
    return running;
  }

  async #startDispatcher(): Promise<Running> {
    const dispatch = this.#options.dispatch ?? (this.#run.remedy === 'fan-out' ? dispatchByKey : dispatchRoundRobin);
    let commits = 0;
    const kills = this.#killOnce('dispatcher', () => ++commits >= DISPATCHER_POLLS / 2);
    const running = launch(this.#target, dispatcherOf(this.#run, dispatch, this.#places.noteOf('dispatcher')), kills);
    await this.#places.until(this.#target.clock, () => this.#places.of('dispatcher') > 0);
    return running;
  }

  async #untilCaughtUp(producer: ProducerDriver): Promise<number | null> {
    const { records, produceRate, predictedSeconds, handlerMs } = this.#run;
    // Even without a backlog, a record waits for the one before it.
    const normalDelay = (3 * largest(handlerMs, (ms) => ms) + 2 * TICK_MS) / 1000;
    this.#began = this.#target.clock.monotonic();
    for (; this.#seconds < 2 * predictedSeconds; await sleep(this.#target.clock, TICK_MS)) {
      await this.#produceUpTo(records + Math.floor(produceRate * this.#seconds), producer);
      const seconds = this.#seconds;
      this.#points.push([seconds, this.#waiting.size]);
      this.#options.onProgress?.(seconds, this.#waiting.size);
      const [oldest, sentAt] = this.#waiting.entries().next().value ?? [String(records), seconds];
      if (Number.parseInt(oldest, 10) >= records && seconds - sentAt <= normalDelay) return seconds;
    }
    return null;
  }

  /** Records each send as instantaneous, in log order. KEY-ORDER would not compare pipelined sends. */
  async #produceUpTo(count: number, producer: ProducerDriver): Promise<void> {
    while (this.#produced < count) {
      const length = Math.min(SEND_RECORDS_MAX, count - this.#produced);
      const records = Array.from({ length }, () => ({ topic: LAYOUT.source.topic, ...this.#traffic.next().value }));
      this.#produced += length;
      for (const { value } of records) this.#waiting.set(value, this.#seconds);
      for (const [at, response] of (await Promise.all(records.map((each) => producer.send(each)))).entries()) {
        if (response.outcome !== 'ok') throw new Error(`The rehearsal could not produce a record: ${response.error}`);
        this.#recorder.note('producer', { type: 'send', ...records[at]!, offset: response.offset! });
      }
    }
  }
}
