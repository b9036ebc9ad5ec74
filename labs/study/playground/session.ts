/**
 * A playground session: three brokers, a controller, a producer, consumers and a database in one simulation. Time
 * advances only on request.
 *
 * A command runs at a whole simulated millisecond, after all events that are due by then. The plan therefore produces
 * the same history for any sequence of steps, in Node and in a browser. The numbers of orders and commands and the
 * duration are bounded.
 */

import { type RunOptions, SimRunError } from '@mqlab/core/ports/sim/world.ts';
import { type History, Recorder } from '../../kit/history/history.ts';
import { openSimTarget, SimTarget } from '../../kit/targets/sim-target.ts';
import { Actors } from './actors.ts';
import { CommittedOffsets } from './committed-offsets.ts';
import { ConsumerApp, GROUP } from './consumer-app.ts';
import { Database } from './database.ts';
import { eventOf } from './events.ts';
import { type Judgement, judge } from './judge.ts';
import { createTopic } from './operator.ts';
import {
  BROKERS,
  COMMANDS_MAX,
  CONSUMERS,
  type Command,
  checkCommand,
  type Plan,
  PlanError,
  type PlannedCommand,
  PRODUCER,
  TIME_MS_MAX,
} from './plan.ts';
import { ProducerApp, TOPIC } from './producer-app.ts';
import { ReplicaTracker } from './replica-tracker.ts';
import { ResponseDropper } from './response-dropper.ts';
import { SettingsInForce } from './settings-in-force.ts';
import type { PlayEvent, PlaySettings } from './snapshot.ts';
import { Traffic } from './traffic.ts';

/** The one-way network latency. It is high enough to be visible. */
const LATENCY_MS = [8, 12] as const;
/** The timeouts are shorter than Kafka's defaults, so that the reader does not wait. */
const BROKER_SETTINGS: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': '1000',
  'broker.heartbeat.interval.ms': '200',
  'replica.lag.time.max.ms': '800',
  'replica.fetch.wait.max.ms': '300',
  'replica.fetch.backoff.ms': '100',
  'replica.socket.timeout.ms': '1000',
  'group.min.session.timeout.ms': '100',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'auto.leader.rebalance.enable': 'false',
  'auto.create.topics.enable': 'false',
};
/** A step ends at the next event, or after this much time. */
const STEP_MS_MAX = 3000;
const STARTUP_MS_MAX = 20_000;
const OPERATIONS_MAX = 40_000;
const EVENTS_KEPT = 300;

export class Session {
  readonly happenings: PlayEvent[] = [];
  readonly watch: ReplicaTracker;
  readonly committed = new CommittedOffsets(GROUP, TOPIC);
  readonly actors: Actors;
  readonly producer: ProducerApp;
  readonly consumers: readonly ConsumerApp[];
  readonly database: Database;
  readonly traffic: Traffic;
  readonly isrChanges: { readonly at: number; readonly kind: 'shrink' | 'expand' }[] = [];
  readonly #target: SimTarget;
  readonly #recorder: Recorder;
  readonly #responseDropper: ResponseDropper;
  readonly #start: Plan;
  readonly #done: PlannedCommand[] = [];
  #upcoming: readonly PlannedCommand[];
  readonly #settings: SettingsInForce;
  /** The simulator time at which the session starts. */
  #originMs = 0;
  #timeMs = 0;
  #happeningCount = 0;
  /** The number of history operations that have been converted to events. */
  #emitted = 0;
  #judged: { readonly at: number; readonly judgement: Judgement } | null = null;

  /** Opens a session at the start of the plan, with all its commands pending. */
  static async open(plan: Plan): Promise<Session> {
    const target = await openSimTarget({
      seed: plan.seed,
      brokers: BROKERS.length,
      controllers: 1,
      broker: BROKER_SETTINGS,
      latencyMs: LATENCY_MS,
      powerCutTakes: 'everything',
    });
    if (!(target instanceof SimTarget)) throw new Error('The playground requires the sim target');
    const session = new Session(target, plan);
    await session.#begin();
    return session;
  }

  /** Opens a session and runs the whole plan. */
  static async replay(plan: Plan): Promise<Session> {
    const session = await Session.open(plan);
    await session.run(plan.untilMs);
    return session;
  }

  private constructor(target: SimTarget, plan: Plan) {
    this.#target = target;
    this.#start = plan;
    this.#upcoming = plan.commands;
    const recorder = new Recorder(() => target.clock.monotonic() - this.#originMs, OPERATIONS_MAX);
    this.#recorder = recorder;
    const emit = (event: Omit<PlayEvent, 'at'>): void => this.#emit(event);
    this.#settings = new SettingsInForce(target, plan.settings, emit, () => this.producer.configure());
    const settings = (): PlaySettings => this.settings;
    this.watch = new ReplicaTracker(TOPIC, target.nodes, emit);
    this.watch.onIsrChange = (kind) => this.isrChanges.push({ at: target.clock.monotonic() - this.#originMs, kind });
    this.database = new Database(target, recorder, settings);
    this.producer = new ProducerApp(target, recorder, settings);
    this.consumers = CONSUMERS.map((name) => new ConsumerApp(name, target, recorder, settings));
    this.actors = new Actors(target, recorder, [this.producer, ...this.consumers], emit);
    this.traffic = new Traffic(target, [PRODUCER, ...CONSUMERS]);
    this.#responseDropper = new ResponseDropper(target.world.network, PRODUCER);
    const byProcess = new Map(target.nodes.map((node) => [node.process, node]));
    target.world.observer = (life) => {
      const node = life === null ? undefined : byProcess.get(life.process);
      if (node !== undefined && !life!.alive) this.actors.noticeEnd(node.host);
      else if (node?.isBroker === true) {
        this.watch.observe(node);
        this.committed.observe(node);
      }
      this.#emitFromHistory();
    };
  }

  get timeMs(): number {
    return this.#timeMs;
  }

  get settings(): PlaySettings {
    return this.#settings.now;
  }

  /** The requested settings, including those that the cluster has not applied yet. */
  get wanted(): PlaySettings {
    return this.#settings.wanted;
  }

  get history(): History {
    return this.#recorder;
  }

  /** The total number of events, including those no longer kept. */
  get happeningCount(): number {
    return this.#happeningCount;
  }

  /** The number of pending commands. */
  get upcoming(): number {
    return this.#upcoming.length;
  }

  /** The plan up to now, without the pending commands. */
  get plan(): Plan {
    return { ...this.#start, commands: [...this.#done], untilMs: this.#timeMs };
  }

  /** The plan including the pending commands. */
  get wholePlan(): Plan {
    return { ...this.#start, commands: [...this.#done, ...this.#upcoming], untilMs: this.#timeMs };
  }

  get isFull(): boolean {
    const { isFull } = this.producer;
    const { overflowed } = this.#recorder;
    return isFull || overflowed || this.#done.length >= COMMANDS_MAX || this.#timeMs >= TIME_MS_MAX;
  }

  /** The id of the active controller, or null if there is none. */
  get controller(): number | null {
    const leads = this.#target.nodes.find(
      (node) => node.isController && node.isReachable && node.running?.inspect?.().metadata?.isLeader === true,
    );
    return leads?.id ?? null;
  }

  /** The checkers' findings at this time. */
  get judgement(): Judgement {
    if (this.#judged?.at !== this.#happeningCount) {
      const inHand = new Set(this.consumers.flatMap((consumer) => consumer.inHand.map(({ value }) => value)));
      const now = { logs: this.watch.leadersLogs(), committed: this.committed.offsets, inHand };
      const judgement = judge(this.#recorder, now);
      this.#judged = { at: this.#happeningCount, judgement };
    }
    return this.#judged.judgement;
  }

  /** Advances time by `ms` and runs the commands that become due. */
  async run(ms: number): Promise<void> {
    if (!Number.isInteger(ms) || ms < 0) throw new PlanError(`run ${ms}: expected a non-negative integer`);
    const until = Math.min(this.#timeMs + ms, TIME_MS_MAX);
    for (let next = this.#upcoming[0]; next !== undefined && next.atMs <= until; next = this.#upcoming[0]) {
      await this.#passTo(next.atMs);
      this.#upcoming = this.#upcoming.slice(1);
      await this.#execute(next.command);
    }
    await this.#passTo(until);
  }

  /** Advances to the next event or the next pending command, but by at most `msMax`. */
  async step(msMax = STEP_MS_MAX): Promise<void> {
    const before = this.#happeningCount;
    const due = this.#upcoming[0]?.atMs ?? Number.POSITIVE_INFINITY;
    const last = Math.min(this.#timeMs + msMax, TIME_MS_MAX, due);
    await this.#pass({ until: () => this.#happeningCount > before, untilTimeMs: this.#originMs + last });
    const now = Math.ceil(this.#target.world.timeMs - this.#originMs);
    await this.run(Math.min(last, Math.max(this.#timeMs, now)) - this.#timeMs);
  }

  /** Runs a command now and discards the pending commands. */
  async do(command: Command): Promise<void> {
    checkCommand(command);
    if (this.isFull) throw new PlanError('This session has reached its limit. Start over.');
    this.#upcoming = [];
    await this.#execute(command);
  }

  close(): Promise<void> {
    return this.#target.close();
  }

  /** Creates the topic, and waits until the ISR is full and all partitions are assigned. */
  async #begin(): Promise<void> {
    const { world } = this.#target;
    await this.#target.run(() => createTopic(this.#target, this.settings));
    for (const name of [PRODUCER, ...CONSUMERS.slice(0, this.#start.consumers)]) this.actors.act('start', name);
    await this.#pass({ until: () => this.#isReady(), untilTimeMs: world.timeMs + STARTUP_MS_MAX });
    this.#originMs = Math.ceil(world.timeMs);
    await this.#pass({ untilTimeMs: this.#originMs });
    this.#recorder.operations.length = 0;
    this.happenings.length = 0;
    this.isrChanges.length = 0;
    this.#happeningCount = 0;
    this.#emitted = 0;
  }

  #isReady(): boolean {
    const { partitions } = this.settings;
    const assigned = this.consumers.reduce((sum, consumer) => sum + consumer.partitions.length, 0);
    return this.watch.isWhole(partitions, BROKERS.length) && assigned === (this.#start.consumers > 0 ? partitions : 0);
  }

  async #passTo(timeMs: number): Promise<void> {
    await this.#pass({ untilTimeMs: this.#originMs + timeMs });
    this.#timeMs = timeMs;
  }

  /** Runs the simulation. An uncaught error crashes only its own process. */
  async #pass(options: RunOptions): Promise<void> {
    for (;;) {
      try {
        await this.#target.world.run(options);
        return;
      } catch (error) {
        if (!(error instanceof SimRunError) || error.failure === null) throw error;
        this.actors.noticeEnd(error.failure.process);
      }
    }
  }

  /** Runs a command and the events that it causes at the same time. */
  async #execute(command: Command): Promise<void> {
    this.#done.push({ atMs: this.#timeMs, command });
    this.#emit({ kind: 'command', text: command.do, ...('who' in command ? { who: command.who } : {}) });
    this.#act(command);
    this.watch.elect();
    await this.#passTo(this.#timeMs);
  }

  #act(command: Command): void {
    switch (command.do) {
      case 'send':
        return this.producer.send(command.key, command.count);
      case 'stream':
        return this.producer.stream(command.everyMs);
      case 'lose-answer':
        return this.#responseDropper.loseNext();
      case 'set':
        return this.#settings.ask(command.name, command.value);
      default:
        return this.actors.act(command.do, command.who);
    }
  }

  #emitFromHistory(): void {
    const { operations } = this.#recorder;
    for (; this.#emitted < operations.length; this.#emitted++) {
      const event = eventOf(operations[this.#emitted]!);
      if (event !== null) this.#keep(event);
    }
  }

  #emit(event: Omit<PlayEvent, 'at'>): void {
    this.#emitFromHistory();
    this.#keep({ at: Math.round(this.#target.clock.monotonic() - this.#originMs), ...event });
  }

  #keep(event: PlayEvent): void {
    this.#happeningCount++;
    this.happenings.push(event);
    if (this.happenings.length > 2 * EVENTS_KEPT) this.happenings.splice(0, EVENTS_KEPT);
  }
}
