/**
 * One process of the service, with its own proxies for Kafka and for each dependency. Separate proxies tell whose
 * request is whose, whatever client ids the service uses.
 *
 * Invariant: when `ended` resolves, the instance has left its groups and has no open transaction. The next instance
 * therefore never waits for a session or transaction timeout.
 */
import type { ChildProcess } from 'node:child_process';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaProxy } from '@mqlab/core/faults/proxy/kafka-proxy.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { Settings } from '../settings.ts';
import type { Cluster, Member } from './cluster.ts';
import type { Conversation } from './conversation.ts';
import { DependencyProxy } from './dependency-proxy.ts';
import { type Addresses, environmentOf, substitute, usesPort } from './environment.ts';
import { KafkaFaults } from './kafka-faults.ts';
import { KafkaTap } from './kafka-tap.ts';
import type { Processes } from './processes.ts';

/** The name of the downstream service that `--effects-http` provides. */
const HTTP_CHANNEL = 'downstream';
const OUTPUT_LINES_KEPT = 40;
const LINE_CHARACTERS_MAX = 64 * 1024;
/** Lets the proxies forward what the process sent before it ended. */
const DRAIN_MS = 20;
const PORT_POLL_MS = 30;

export interface InstanceParts {
  readonly settings: Settings;
  readonly cluster: Cluster;
  readonly conversation: Conversation;
  readonly processes: Processes;
  readonly httpPort: number | undefined;
  onOutput(line: string): void;
  /** Whether another running instance has the transactional id. */
  isInUse(transactionalId: string): boolean;
}

export class Instance {
  readonly name: string;
  readonly startedAtMs = performance.now();
  /** The last lines of stdout and stderr. */
  readonly output: string[] = [];
  readonly transactionalIds = new Set<string>();
  readonly members = new Map<string, Member>();
  /** By partition, the offset of its latest Fetch request. */
  readonly positions = new Map<number, number>();
  isAlive = true;
  isPaused = false;
  /** When it first fetched the topic, or with `--send` opened its port. */
  readyAtMs: number | null = null;
  joinAtMs: number | null = null;
  /** When it last learned of a rebalance. */
  rebalanceAtMs = 0;
  /** How it ended, if mqlab did not ask it to. */
  exit: string | null = null;
  addresses!: Addresses;
  ended!: Promise<void>;
  readonly #parts: InstanceParts;
  readonly #fetched = new Set<number>();
  #child!: ChildProcess;
  #isSignaled = false;
  #hasEnded = false;
  #isAbandoned = false;

  private constructor(name: string, parts: InstanceParts) {
    this.name = name;
    this.#parts = parts;
  }

  static async start(name: string, parts: InstanceParts): Promise<Instance> {
    const instance = new Instance(name, parts);
    await instance.#start();
    return instance;
  }

  /** Whether it can take messages. */
  get isReady(): boolean {
    return this.isAlive && !this.isPaused && this.readyAtMs !== null;
  }

  /** The process runs no further code after this returns. */
  kill(): void {
    this.#isSignaled = true;
    this.isAlive = false;
    this.#parts.processes.kill(this.#child);
  }

  /** Kills it at the end of the check, when the cluster may already be gone. */
  abandon(): void {
    this.#isAbandoned = true;
    this.kill();
  }

  signal(signal: 'SIGTERM' | 'SIGINT' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') this.isPaused = signal === 'SIGSTOP';
    else this.#isSignaled = true;
    this.#parts.processes.signal(this.#child, signal);
  }

  async evict(): Promise<void> {
    this.positions.clear();
    await Promise.all([...this.members.values()].map((member) => this.#parts.cluster.evict(member)));
  }

  onMember(member: Member): void {
    // Later KIP-848 heartbeats omit the instance id.
    if (this.members.has(member.memberId)) return;
    this.members.set(member.memberId, member);
    // The response to a JoinGroup request can arrive long after the process has ended.
    if (this.#hasEnded) void this.#parts.cluster.evict(member);
  }

  onJoin(): void {
    this.joinAtMs = performance.now();
    this.positions.clear();
    this.onRebalance();
  }

  onRebalance(): void {
    this.rebalanceAtMs = performance.now();
  }

  onFetch(partition: number, offset: number): void {
    const { conversation, settings } = this.#parts;
    if (!this.#fetched.has(partition)) {
      conversation.note(this.name, { type: 'seek', topic: settings.topic!, partition, offset });
    }
    this.#fetched.add(partition);
    this.positions.set(partition, offset);
    this.#onReady();
  }

  #onReady(): void {
    if (this.readyAtMs !== null) return;
    this.readyAtMs = performance.now();
    this.#parts.conversation.touch();
  }

  async #start(): Promise<void> {
    const { settings, cluster, conversation, processes, httpPort } = this.#parts;
    const ports = realPorts();
    const faults = new KafkaFaults(ports.clock, this, conversation, settings.send ? undefined : settings.topic);
    const tap = new KafkaTap({ settings, cluster, conversation, instance: this, faults });
    const options = { ports, clusterPorts: cluster.ports, bootstrap: cluster.bootstrap };
    const kafka = await KafkaProxy.start({ ...options, engine: faults.engine, translator: tap });
    const http = httpPort === undefined ? [] : [{ name: HTTP_CHANNEL, address: { host: '127.0.0.1', port: httpPort } }];
    const proxies = await Promise.all(
      [...settings.dependencies, ...http].map(({ name, address }) =>
        DependencyProxy.open({ name, address, instance: this, conversation }),
      ),
    );
    const closeProxies = async (): Promise<void> => {
      for (const proxy of proxies) proxy.close();
      await kafka.close();
    };
    this.addresses = {
      bootstrap: addressText(kafka.address),
      port: String((await freePorts(1))[0]),
      ...(httpPort === undefined ? {} : { http: `http://127.0.0.1:${proxies.at(-1)!.port}` }),
      ...Object.fromEntries(settings.dependencies.map((each, at) => [each.name, each.withPort(proxies[at]!.port)])),
    };
    const { command } = settings;
    try {
      this.#child = processes.start(
        typeof command === 'string'
          ? substitute(command, this.addresses)
          : command.map((word) => substitute(word, this.addresses)),
        environmentOf(settings, this.addresses),
      );
    } catch (error) {
      await closeProxies();
      throw error;
    }
    this.ended = this.#watch().then(async () => {
      await sleep(DRAIN_MS);
      await closeProxies();
      if (this.#isAbandoned) return;
      await Promise.all(tap.writes);
      await this.#leave();
    });
    if (settings.send !== undefined) void this.#awaitPort();
  }

  /** Resolves when the process and its children have ended, and all their output has been read. */
  #watch(): Promise<void> {
    const { processes, conversation } = this.#parts;
    const child = this.#child;
    for (const stream of [child.stdout, child.stderr]) if (stream) this.#readLines(stream);
    child.once('error', (error) => {
      this.exit = `could not be started (${error.message})`;
    });
    child.once('exit', (code, signal) => {
      // After SIGTERM, a wrapper such as npm can exit before the service has shut down.
      if (this.#isSignaled) return;
      this.exit = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
      conversation.noteFault(this.name, 'exit', `${this.name} ${this.exit}.`);
      processes.kill(child);
    });
    return new Promise((resolve) => {
      child.once('close', () => {
        this.isAlive = false;
        resolve();
      });
    });
  }

  #readLines(stream: NodeJS.ReadableStream): void {
    let rest = '';
    const onLine = (line: string): void => {
      if (this.output.push(line) > OUTPUT_LINES_KEPT) this.output.shift();
      this.#parts.onOutput(line);
    };
    stream.setEncoding('utf8');
    stream.on('data', (text: string) => {
      const lines = (rest + text).split(/\r?\n/);
      rest = lines.pop()!.slice(0, LINE_CHARACTERS_MAX);
      lines.forEach(onLine);
    });
    stream.on('end', () => rest !== '' && onLine(rest));
  }

  async #leave(): Promise<void> {
    const { cluster, isInUse } = this.#parts;
    this.#hasEnded = true;
    const open = [...this.transactionalIds].filter((id) => !isInUse(id));
    await Promise.all(open.map((id) => cluster.abortTransaction(id)));
    await this.evict();
  }

  /** Without `{port}`, only a successful `--send` command shows that the service is up. */
  async #awaitPort(): Promise<void> {
    const isOpen = (): Promise<boolean> =>
      new Promise((resolve) => {
        const socket = connect({ host: 'localhost', port: Number(this.addresses.port), autoSelectFamily: true });
        socket.on('error', () => resolve(false)).on('connect', () => resolve(Boolean(socket.destroy())));
      });
    while (this.isAlive && usesPort(this.#parts.settings) && !(await isOpen())) await sleep(PORT_POLL_MS);
    if (this.isAlive) this.#onReady();
  }
}
