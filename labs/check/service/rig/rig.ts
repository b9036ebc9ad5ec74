/**
 * Everything around the service for the length of one check: the cluster, the effects, and the instances.
 *
 *     instance ──▶ Kafka proxy ──▶ embedded broker or test cluster
 *              └─▶ TCP proxy per dependency ──▶ database or downstream service
 *
 * Invariant: every wait goes through `tick`, which enforces the time limit and accounts for the time.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RegisteredCleanup, registerCleanup } from '@mqlab/bench/cleanup/cleanups.ts';
import { addressOf } from '@mqlab/core/client/client-config.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { CheckSetupError } from '../result.ts';
import type { Settings } from '../settings.ts';
import { Cluster } from './cluster.ts';
import { Conversation } from './conversation.ts';
import {
  CollectedEffects,
  commandEffects,
  type EffectSource,
  functionEffects,
  httpEffects,
  topicEffects,
} from './effects.ts';
import { type Addresses, environmentOf, substitute } from './environment.ts';
import type { Instance } from './instance.ts';
import { launch, type Surroundings } from './launch.ts';
import { Messages } from './messages.ts';
import { type CommandResult, Processes } from './processes.ts';

const TICK_MS = 15;
const COMMAND_MS_MAX = 60_000;
const CONNECT_MS_MAX = 5000;

export class TimeLimitError extends Error {}

export class Rig implements Surroundings {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly processes: Processes;
  readonly sources: EffectSource[] = [];
  readonly startedAtMs = performance.now();
  /** In the order in which they were started. An instance is removed when it has left its group. */
  readonly instances: Instance[] = [];
  readonly spentMs = { startup: 0, faults: 0 };
  cluster!: Cluster;
  /** The instance that was started last, even if it has ended. */
  latest: Instance | undefined;
  previous: Instance | undefined;
  /** The server of `--effects-http`. */
  httpPort: number | undefined;
  starts = 0;
  /** The longest time that an instance took to become ready. */
  startMs = 0;
  /** With `--send` and no `{port}`: how long the first instance took to accept a message. */
  blindStartMs = 0;
  isFaultActive = false;
  /** The service's log shows that it is built on Spring. */
  isSpring = false;
  readonly #output = new CollectedEffects('--effects-stdout');
  /** Run in reverse order. */
  readonly #closers: (() => unknown)[] = [];
  #cleanup: RegisteredCleanup | undefined;
  #tickAtMs = this.startedAtMs;
  #isClosed = false;

  private constructor(settings: Settings, messages: Messages) {
    this.settings = settings;
    this.conversation = new Conversation(messages, settings.partitions);
    this.processes = new Processes(settings.cwd);
  }

  static async open(settings: Settings): Promise<Rig> {
    const rig = new Rig(settings, await Messages.open(settings));
    await rig.#open().catch(async (error: unknown) => {
      await rig.close();
      throw error;
    });
    return rig;
  }

  get running(): Instance[] {
    return this.instances.filter(({ isAlive }) => isAlive);
  }

  async startInstance(): Promise<Instance> {
    const instance = await launch(`Instance ${++this.starts}`, this);
    this.previous = this.latest;
    this.latest = instance;
    this.instances.push(instance);
    void instance.ended.then(() => this.instances.splice(this.instances.indexOf(instance), 1));
    return instance;
  }

  onOutput(text: string): void {
    this.isSpring ||= /:: Spring Boot ::|springframework\.kafka|\bo\.s\.k\./.test(text);
    if (this.settings.effectsStdout?.test(text)) this.#output.add({ text });
  }

  /** Starts an instance if there is none, as a process supervisor would. */
  async supervise(): Promise<void> {
    if (this.instances.length === 0) await this.startInstance();
  }

  /** @throws TimeLimitError */
  async tick(): Promise<void> {
    await sleep(TICK_MS);
    const now = performance.now();
    if (this.#isClosed) throw new Error('The check was interrupted');
    if (now - this.startedAtMs > this.settings.timeLimitMs) throw new TimeLimitError();
    const { latest } = this;
    if (latest?.readyAtMs) this.startMs = Math.max(this.startMs, latest.readyAtMs - latest.startedAtMs);
    if (latest?.isAlive && latest.readyAtMs === null) this.spentMs.startup += now - this.#tickAtMs;
    else if (this.isFaultActive) this.spentMs.faults += now - this.#tickAtMs;
    this.#tickAtMs = now;
  }

  /** Returns whether the condition became true in time. */
  async until(condition: () => boolean, msMax: number): Promise<boolean> {
    const deadlineMs = performance.now() + msMax;
    while (!condition()) {
      if (performance.now() > deadlineMs) return false;
      await this.tick();
    }
    return true;
  }

  /** Runs one of the user's shell commands. It reaches the dependencies directly, without faults. */
  runCommand(command: string, instance = this.latest, timeoutMs = COMMAND_MS_MAX): Promise<CommandResult> {
    const direct = Object.fromEntries(this.settings.dependencies.map(({ name, text }) => [name, text]));
    const addresses: Addresses = { ...instance?.addresses, ...direct };
    const leftMs = this.startedAtMs + this.settings.timeLimitMs - performance.now();
    const env = environmentOf(this.settings, addresses);
    return this.processes.run(substitute(command, addresses), env, Math.max(1000, Math.min(timeoutMs, leftMs)));
  }

  async reset(): Promise<void> {
    const { reset } = this.settings;
    if (typeof reset !== 'string') return void (await reset?.());
    const { exitCode, stdout, stderr } = await this.runCommand(reset);
    if (exitCode === 0) return;
    throw new CheckSetupError(
      `The --reset command ${exitCode === null ? 'timed out' : `exited with code ${exitCode}`}. It runs before the ` +
        `service starts, so it must also work if there is nothing to clear.\n${(stderr || stdout).trim().slice(-500)}`,
    );
  }

  close(): Promise<void> {
    return this.#cleanup?.run() ?? this.#close();
  }

  async #open(): Promise<void> {
    const { settings } = this;
    const { topic, effects, effectsTopic } = settings;
    await Promise.all(settings.dependencies.map(({ name, address }) => checkReachable(name, address)));
    if (settings.port !== undefined) await this.#listen(settings.port);
    this.cluster = await Cluster.open(settings);
    this.#closers.push(() => this.cluster.close());
    // Registered after the cluster's resources, so the service stops before its topics are deleted.
    this.#cleanup = registerCleanup({ run: () => this.#close(), leftovers: () => null });
    const topics = new Map<string, number>();
    if (topic !== undefined) topics.set(topic, settings.partitions);
    if (effectsTopic !== undefined) topics.set(effectsTopic, 1);
    await this.cluster.prepare(topics);

    if (typeof effects === 'function') this.sources.push(functionEffects(effects));
    else if (effects !== undefined) this.sources.push(commandEffects(() => this.runCommand(effects)));
    if (effectsTopic !== undefined) this.sources.push(topicEffects(this.cluster, effectsTopic));
    if (settings.effectsStdout !== undefined) this.sources.push(this.#output);
    if (settings.effectsHttp) {
      const source = await httpEffects(this.conversation.messages);
      this.httpPort = source.port;
      this.sources.push(source);
    }
    for (const source of this.sources) this.#closers.push(() => source.close?.());
  }

  /** Serves a hard-coded bootstrap address. It leads to the proxy of the newest instance. */
  async #listen(port: number): Promise<void> {
    const sockets = new Set<Socket>();
    const server = createServer({ noDelay: true }, (client) => {
      const bootstrap = this.running.at(-1)?.addresses.bootstrap;
      if (bootstrap === undefined) return void client.destroy();
      const proxy = connect({ ...addressOf(bootstrap), noDelay: true });
      for (const [from, to] of [[client, proxy] as const, [proxy, client] as const]) {
        sockets.add(from.on('error', () => to.destroy()).on('close', () => sockets.delete(from)));
        from.pipe(to);
      }
    });
    await once(server.listen(port, '127.0.0.1'), 'listening').catch((error: Error) => {
      throw new CheckSetupError(
        `--port ${port}: cannot listen on it (${error.message}). Stop the program that uses it.`,
      );
    });
    this.#closers.push(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
  }

  async #close(): Promise<void> {
    this.#isClosed = true;
    for (const instance of this.instances) instance.abandon();
    await this.processes.close();
    await Promise.all(this.instances.map(({ ended }) => ended));
    for (const close of this.#closers.splice(0).reverse()) await close();
  }
}

async function checkReachable(name: string, address: { host: string; port: number }): Promise<void> {
  const socket = connect({ ...address, autoSelectFamily: true });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS_MAX) });
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code?.replace('ABORT_ERR', 'timed out');
    throw new CheckSetupError(
      `--dependency ${name}: cannot connect to ${addressText(address)} (${reason}). Start it first.`,
    );
  } finally {
    socket.destroy();
  }
}
