/**
 * The tasks of one run on a coordinator that others may use too, and the liveness of the agents that run them.
 *
 * The coordinator does not report a dead agent: its tasks stay RUNNING. So `poll` keeps sending a probe, a no-op task
 * that runs on every agent, and an agent that does not start it in time is silent.
 *
 * Invariants: an id is recorded before the request that creates the task. Only recorded ids are stopped or destroyed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { posixWord } from '@mqlab/core/support/shell-word.ts';
import { type RegisteredCleanup, registerCleanup } from '../../common/cleanup/cleanups.ts';
import type { Coordinator, TaskSpec, TaskState } from './coordinator.ts';

export type TaskStates = ReadonlyMap<string, TaskState>;

export const POLL_MS = 200;
export const SILENCE_MS_MAX = 10_000;
export const PROBE: TaskSpec = { class: 'org.apache.kafka.trogdor.task.NoOpTaskSpec', durationMs: 30_000 };
const PROBE_INTERVAL_MS = 2_000;
/** A client that stops waits for its pending requests, for up to three of its timeouts. */
const STOP_MS_MAX = 45_000;
/** The status of a task until its agent has reported it. */
const RECEIVING = 'receiving';

/** Returns the agents that have not started a probe. The status of a probe on a single agent does not name it. */
export function agentsAwaited(probe: TaskState | undefined, agents: readonly string[]): string[] {
  const statusOf = (agent: string): unknown =>
    agents.length === 1 ? probe?.status : (probe?.status as Record<string, unknown> | undefined)?.[agent];
  return agents.filter((agent) => statusOf(agent) !== 'active' && statusOf(agent) !== 'done');
}

export function silenceMessage(agents: readonly string[]): string {
  const subject = agents.length === 1 ? `agent ${agents[0]}` : `agents ${agents.join(', ')}`;
  return (
    `Trogdor ${subject} did not respond to the coordinator within ${SILENCE_MS_MAX / 1000} s. ` +
    'Check that each agent runs, is not overloaded, and can be reached from the coordinator.'
  );
}

export class Tasks {
  readonly #coordinator: Coordinator;
  readonly #prefix: string;
  readonly #agents: readonly string[];
  /** The agent of each task, or null if it has no clients to wait for. */
  readonly #agentOf = new Map<string, string | null>();
  readonly #creating = new Set<Promise<void>>();
  #silent = new Set<string>();
  /** Set once an agent was silent, also if it has recovered. */
  #failure: string | null = null;
  readonly #cleanup: RegisteredCleanup;
  #probe: { readonly id: string; readonly sentAtMs: number } | null = null;
  #probeCount = 0;
  /** All agents that are not silent have reported their tasks since this time. */
  #reportedSinceMs = Number.NEGATIVE_INFINITY;
  /** Polls run one at a time, because a cleanup can begin during a step. */
  #polling: Promise<unknown> = Promise.resolve();
  #endsAtMs = 0;
  #isClosing = false;

  constructor(coordinator: Coordinator, prefix: string, agents: readonly string[]) {
    this.#coordinator = coordinator;
    this.#prefix = prefix;
    this.#agents = agents;
    this.#cleanup = registerCleanup({ run: () => this.#close(), leftovers: () => this.#leftovers() });
  }

  /** Returns the id of the task. */
  async create(name: string, agent: string | null, spec: TaskSpec): Promise<string> {
    this.#checkOpen();
    return this.#create(name, agent, spec);
  }

  /** @throws Error if an agent is silent, or if the coordinator has lost a task. */
  async poll(ids: readonly string[]): Promise<TaskStates> {
    this.#checkOpen();
    const states = await this.#poll(ids);
    this.checkAgents();
    const lost = ids.find((id) => !states.has(id));
    if (lost !== undefined)
      throw new Error(`The Trogdor coordinator no longer knows task ${lost}. It may have been restarted.`);
    return states;
  }

  checkAgents(): void {
    if (this.#failure !== null) throw new Error(this.#failure);
  }

  /** Stops the tasks, waits for their clients, and destroys them. Returns their final states. */
  async finish(ids: readonly string[]): Promise<TaskStates> {
    for (const id of ids) await this.#coordinator.stop(id);
    const stoppedAtMs = performance.now();
    for (; ; await sleep(POLL_MS)) {
      const states = await this.#poll(ids);
      const running = ids.filter((id) => this.#mayRun(id, states.get(id), stoppedAtMs));
      if (running.length > 0 && performance.now() - stoppedAtMs < STOP_MS_MAX) continue;
      for (const id of ids) if (!running.includes(id)) await this.#destroy(id);
      if (running.length === 0) return states;
      const agent = this.#agentOf.get(running[0]!);
      throw new Error(`Trogdor agent ${agent} did not stop task ${running[0]} within ${STOP_MS_MAX / 1000} s`);
    }
  }

  /** Finishes all tasks. No task can be created afterwards. */
  close(): Promise<void> {
    return this.#cleanup.run();
  }

  async #close(): Promise<void> {
    this.#isClosing = true;
    await Promise.allSettled(this.#creating);
    await this.finish([...this.#agentOf.keys()].filter((id) => id !== this.#probe?.id));
    await this.#polling;
    for (const id of [...this.#agentOf.keys()]) await this.#destroy(id);
  }

  #checkOpen(): void {
    if (this.#isClosing) throw new Error('The load test is being cleaned up');
  }

  #mayRun(id: string, task: TaskState | undefined, stoppedAtMs: number): boolean {
    const agent = this.#agentOf.get(id) ?? null;
    if (agent === null || this.#silent.has(agent) || task === undefined || task.state === 'DONE') return false;
    // A task that was stopped before its agent received it stays STOPPING forever.
    return task.status !== RECEIVING || this.#reportedSinceMs < stoppedAtMs;
  }

  async #create(name: string, agent: string | null, spec: TaskSpec): Promise<string> {
    const id = this.#prefix + name;
    this.#agentOf.set(id, agent);
    this.#endsAtMs = Math.max(this.#endsAtMs, performance.now() + spec.durationMs);
    const creating = this.#coordinator.create(id, spec);
    this.#creating.add(creating);
    await creating.finally(() => this.#creating.delete(creating));
    return id;
  }

  async #destroy(id: string): Promise<void> {
    await this.#coordinator.destroy(id);
    this.#agentOf.delete(id);
  }

  #poll(ids: readonly string[]): Promise<TaskStates> {
    const states = this.#polling.then(async () => {
      // The probe comes first, so that the states are at least as recent as `reportedSinceMs`.
      if (ids.some((id) => this.#agentOf.get(id))) await this.#advanceProbe();
      return this.#coordinator.states(ids);
    });
    this.#polling = states.catch(() => {});
    return states;
  }

  async #advanceProbe(): Promise<void> {
    const nowMs = performance.now();
    if (this.#probe === null) {
      if (nowMs - this.#reportedSinceMs < PROBE_INTERVAL_MS) return;
      this.#probe = { id: await this.#create(`probe-${++this.#probeCount}`, null, PROBE), sentAtMs: nowMs };
      return;
    }
    const { id, sentAtMs } = this.#probe;
    const state = (await this.#coordinator.states([id])).get(id);
    const awaited = agentsAwaited(state, this.#agents);
    // A coordinator that was restarted has lost the probe, which says nothing about the agents.
    if (state !== undefined) {
      if (awaited.some((agent) => !this.#silent.has(agent)) && nowMs - sentAtMs < SILENCE_MS_MAX) return;
      this.#silent = new Set(awaited);
      if (awaited.length > 0)
        this.#failure ??=
          `${silenceMessage(awaited)}\nThe tasks of an agent that still runs expire within ${this.#secondsLeft()} s. ` +
          `Until then they can create topics whose names start with ${this.#prefix} again.`;
      this.#reportedSinceMs = sentAtMs;
    }
    this.#probe = null;
    await this.#destroy(id);
  }

  #secondsLeft(): number {
    return Math.max(0, Math.ceil((this.#endsAtMs - performance.now()) / 1000));
  }

  #leftovers(): string | null {
    const [first] = this.#agentOf.keys();
    if (first === undefined) return null;
    const { url } = this.#coordinator;
    const seconds = this.#secondsLeft();
    return [
      `Trogdor tasks whose ids start with ${this.#prefix} may be left on ${url}. They expire within ${seconds} s.`,
      'Until they stop, they can create their topics again. List them, and remove each one:',
      `  curl -s ${posixWord(`${url}/coordinator/tasks`)} | grep -o ${posixWord(`${this.#prefix}[a-z0-9-]*`)}`,
      `  curl -X DELETE ${posixWord(`${url}/coordinator/tasks?taskId=${first}`)}`,
    ].join('\n');
  }
}
