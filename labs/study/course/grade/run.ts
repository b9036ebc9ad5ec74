/** Runs one plan against a program, up to its first failure. */
import { ProgramFailure } from '../host/failure.ts';
import { SINCE } from '../host/stages.ts';
import { IN_FLIGHT_MAX, LAST_STEPS, type Plan, type Step } from '../plans/plan.ts';
import type { Observed, Trial } from '../plans/trial.ts';
import { Cluster } from '../sim/cluster.ts';
import type { NodeOptions } from '../sim/node.ts';
import { Simulation } from '../sim/simulation.ts';
import type { FileImage, Happening } from '../sim/timeline.ts';
import type { Context } from './client.ts';
import { peek, readAll } from './consumer.ts';
import { type Costs, measure } from './costs.ts';
import { Groups } from './groups.ts';
import { Ledger } from './ledger.ts';
import { Observer } from './observer.ts';
import { Producers } from './producers.ts';
import { type Finding, RESPONSE_MS_MAX, Violation } from './violation.ts';

export interface Failure {
  readonly kind: Finding['kind'] | ProgramFailure['cause']['kind'];
  readonly reason: Finding | ProgramFailure;
  /** Without the steps after the failure. */
  readonly plan: Plan;
  readonly timeline: readonly Happening[];
  /** Of the process that failed, or else of the leader. */
  readonly stderr: string;
  /** The leader's files, if they take too much space. */
  readonly disk?: readonly FileImage[];
}

export interface Outcome extends Observed {
  readonly failure: Failure | null;
  readonly costs: Costs;
  readonly crashes: number;
  /** An estimate of its real time, from counts alone. The unit is the start of one process. */
  readonly effort: number;
}

const WORK_PER_START = 500;
/** No plan reaches it. */
const RETENTION_UNLIMITED = 1_000_000;
const PATIENCE_MS = 120;
/** They do not wait for the leader to be idle, so no message slips through between a heal and the next cut. */
const IMMEDIATE: readonly Step['do'][] = ['start', 'isolate', 'hold', 'release'];

/** @throws UsageError if the program cannot be started. */
export async function runPlan(
  plan: Plan,
  options: Omit<NodeOptions, 'retention'>,
  trial: Omit<Trial, 'script'> = {},
): Promise<Outcome> {
  const { retention = RETENTION_UNLIMITED, patienceMs = PATIENCE_MS } = plan;
  const simulation = new Simulation(plan.seed);
  const { timeline } = simulation;
  const cluster = new Cluster(simulation, plan.stage, { ...options, retention });
  const ledger = new Ledger(simulation, retention, plan.stage >= SINCE.fsync ? cluster.durability : undefined);
  const context = { simulation, cluster, ledger, patienceMs };
  const observer = new Observer(context, trial);
  const clients = new Clients(context, plan, observer);
  /** The length of the timeline at the start of each step. */
  const starts: number[] = [];
  const stateOf = (): string => `${cluster.epoch} ${cluster.unacknowledged} ${ledger.nextName}`;
  let lastRead: string | undefined;
  const error = await simulation.run(async () => {
    for (const step of [...plan.steps, ...LAST_STEPS]) {
      starts.push(timeline.length);
      observer.beginStep();
      if (starts.length <= plan.steps.length && step.do !== 'heal' && step.do !== 'isolate') observer.deliverCopies();
      const isRepeated = step.do === 'read' && lastRead === stateOf();
      if (plan.brief && isRepeated && starts.length > plan.steps.length) continue;
      await clients.take(step);
      if (step.do === 'read' && cluster.isAvailable && step.crashes === undefined) lastRead = stateOf();
      if (ledger.hasOverwritten) return;
    }
  });
  for (const node of cluster.nodes) node.stop();
  if (error !== null && !(error instanceof Violation || error instanceof ProgramFailure)) throw error;

  const crashes = timeline.filter(({ kind }) => kind === 'kill' || kind === 'power' || kind === 'replace').length;
  const counts = {
    costs: clients.costs,
    crashes,
    moments: observer.moments,
    messages: observer.messages,
    doubt: observer.doubt,
    startsMs: observer.startsMs,
    work: simulation.work,
    hasExpired: ledger.hasExpired,
    effort: cluster.nodes.length + crashes + simulation.work / WORK_PER_START,
  };
  const evidence = ledger.contradiction() ?? (error === null ? ledger.premature : undefined);
  const reason = evidence?.finding ?? (error instanceof Violation ? error.finding : error);
  if (reason === null) return { failure: null, hasFailed: false, ...counts };
  const { program } = cluster.nodes.find(({ hasFailed }) => hasFailed) ?? cluster.leader;
  await program.closed;
  const end = evidence?.at ?? timeline.length + 1;
  const kind = reason instanceof ProgramFailure ? reason.cause.kind : reason.kind;
  const failure: Failure = {
    kind,
    reason,
    plan: { ...plan, steps: plan.steps.filter((_, at) => (starts[at] ?? end) < end) },
    timeline: timeline.slice(0, end),
    stderr: program.stderr,
    disk: kind === 'disk-bytes' || kind === 'files' ? cluster.leader.disk.files() : undefined,
  };
  return { failure, hasFailed: true, ...counts };
}

class Clients {
  readonly costs: Costs = {};
  readonly #context: Context;
  readonly #producers: Producers;
  readonly #groups: Groups;
  readonly #observer: Observer;
  readonly #isBrief: boolean;

  constructor(context: Context, { stage, brief }: Plan, observer: Observer) {
    this.#observer = observer;
    this.#isBrief = brief ?? false;
    this.#context = context;
    this.#producers = new Producers(context, stage >= SINCE.idempotence);
    this.#groups = new Groups(context);
  }

  /** Every crash of the step fires, at the latest when its requests are over. */
  async take(step: Step): Promise<void> {
    const { simulation, cluster } = this.#context;
    const idle = () => simulation.until(() => !cluster.leader.machine.isBusy, RESPONSE_MS_MAX);
    simulation.prompt();
    if (!IMMEDIATE.includes(step.do)) await idle();
    this.#observer.beginAction();
    cluster.expect(step.crashes ?? []);
    await this.#act(step);
    while (cluster.hasCrashesLeft) {
      await idle();
      if (cluster.hasCrashesLeft) cluster.crashNow();
    }
  }

  async #act(step: Step): Promise<unknown> {
    const context = this.#context;
    const { simulation, cluster } = context;
    const { epoch } = cluster;
    const untilCrash = async (rounds: number, action: (round: number) => Promise<unknown>): Promise<void> => {
      for (let round = 0; round < rounds && cluster.epoch === epoch; round++) await action(round);
    };
    switch (step.do) {
      case 'produce': {
        const look = () =>
          step.peek && peek(context, cluster.node(step.to), step.partitions ?? [0], step.peek === 'widely');
        await Promise.all([this.#producers.produce(step), look()]);
        // By now, a leader that waits for a follower has had time to flush.
        return cluster.isReplicated && look();
      }
      case 'fill': {
        const load = { batches: IN_FLIGHT_MAX, records: step.records, text: 'sized' } as const;
        return untilCrash(step.rounds, () =>
          Promise.all([this.#producers.produce(load), step.peek && peek(context, cluster.leader, [0])]),
        );
      }
      case 'retry':
        return this.#producers.retry(step.confirmed);
      case 'read':
        await readAll(context, this.#isBrief);
        return this.#groups.readAll();
      case 'measure':
        return Object.assign(this.costs, await measure(step, context, this.#producers));
      case 'route':
        return this.#groups.route();
      case 'join':
        return this.#groups.join(step.group, step.twice ? 2 : 1);
      case 'commit':
        return untilCrash(step.rounds ?? 1, (round) => this.#groups.commit({ ...step, offset: step.offset + round }));
      case 'isolate':
        return cluster.network.isolate(cluster.node(step.node), step);
      case 'hold':
        return cluster.network.hold(step);
      case 'release':
        return cluster.network.release();
      case 'replace':
        return cluster.replace(step.nodes);
      case 'heal':
      case 'elect':
        if (step.do === 'heal') cluster.network.heal(step);
        else cluster.elect(step);
        return simulation.until(() => !cluster.hasCrashesLeft, context.patienceMs);
      case 'wait':
        return simulation.sleep(step.ms ?? context.patienceMs);
      case 'start':
      case 'crash':
        return;
    }
  }
}
