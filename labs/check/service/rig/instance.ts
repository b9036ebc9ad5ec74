/** One process of the service: what is known about it, and what can be done to it. `launch.ts` starts it. */

import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { CLOCK, type Clock } from '../clock.ts';
import { MEMBER_SILENCE_MS } from '../timing.ts';
import type { Cluster, Member } from '../brokers/kafka/cluster.ts';
import type { Addresses } from './environment.ts';
import type { Processes } from './real/processes.ts';

export class Instance {
  readonly name: string;
  /** The name of its service. Empty if there is only one. */
  readonly service: string;
  readonly clock: Clock;
  readonly startedAtMs: number;
  /** The last lines of stdout and stderr, masked. */
  readonly output: string[] = [];
  readonly transactionalIds = new Set<string>();
  readonly members = new Map<string, Member>();
  /** By member id, the time of its latest request. */
  readonly heardAtMs = new Map<string, number>();
  /** By `TOPIC-PARTITION`, the offset of its latest Fetch request. */
  readonly positions = new Map<string, number>();
  /** The ports at which it reaches mqlab. */
  readonly ports = new Set<number>();
  isAlive = true;
  isPaused = false;
  /** mqlab has asked it to end. */
  isSignaled = false;
  /** It started during a fault, so its start time is not typical. */
  isDelayed = false;
  /** The check is over, and the cluster may be gone. */
  isAbandoned = false;
  /** When it first fetched the topic, or with `--send` opened its port. */
  readyAtMs: number | null = null;
  joinAtMs: number | null = null;
  /** When it last printed a line or used a Kafka API for the first time. */
  signAtMs: number;
  /** When it last learned of a rebalance. */
  rebalanceAtMs = 0;
  /** Returns a promise to delay a heartbeat until it resolves. */
  beforeHeartbeat: (() => Promise<void> | undefined) | undefined;
  /** If set, one partition fails in the next Fetch response that has records. Gets its name. */
  onDeniedFetch: ((partition: string) => void) | undefined;
  /** On RabbitMQ: does what missed heartbeats would do. */
  endSession: (() => void) | undefined;
  /** How it ended, if mqlab did not ask it to. */
  exit: string | null = null;
  /** Why its command could not be started. */
  startError: string | undefined;
  /** These five are set when it is launched. */
  addresses!: Addresses;
  child!: ChildProcess;
  /** Closes its connections to a dependency, or to the broker. */
  disconnect!: (channel: string) => void;
  /** Hands a connection to its proxy for a dependency, or for RabbitMQ. */
  accept!: (channel: string, socket: Socket) => void;
  /** Resolves when it has left its groups and has no open transaction. */
  ended!: Promise<void>;
  readonly #cluster: Cluster;
  readonly #processes: Processes;
  #hasLeft = false;

  constructor(name: string, cluster: Cluster, processes: Processes, service = '', clock: Clock = CLOCK) {
    this.clock = clock;
    this.startedAtMs = clock.now();
    this.signAtMs = this.startedAtMs;
    this.name = name;
    this.service = service;
    this.#cluster = cluster;
    this.#processes = processes;
  }

  /** Whether it can take messages. */
  get isReady(): boolean {
    return this.isAlive && !this.isPaused && this.readyAtMs !== null;
  }

  /** Whether it has the static identity of another instance, so that each fences the other. */
  sharesIdentityWith(other: Instance): boolean {
    const identitiesOf = ({ members, transactionalIds }: Instance): string[] => [
      ...[...members.values()].flatMap(({ groupInstanceId }) => groupInstanceId ?? []),
      ...transactionalIds,
    ];
    return identitiesOf(this).some((id) => identitiesOf(other).includes(id));
  }

  /** The process runs no further code after this returns. */
  kill(): void {
    this.isSignaled = true;
    this.isAlive = false;
    this.#processes.kill(this.child);
  }

  abandon(): void {
    this.isAbandoned = true;
    this.kill();
  }

  signal(signal: 'SIGTERM' | 'SIGINT' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') this.isPaused = signal === 'SIGSTOP';
    else this.isSignaled = true;
    this.#processes.signal(this.child, signal);
  }

  async evict(): Promise<void> {
    this.positions.clear();
    this.endSession?.();
    await Promise.all([...this.members.values()].map((member) => this.#cluster.evict(member)));
  }

  /** Ends its sessions and its transactions, except those whose id another instance has taken over. */
  async leave(others: readonly Instance[]): Promise<void> {
    this.#hasLeft = true;
    const own = [...this.transactionalIds].filter((id) => !others.some((each) => each.transactionalIds.has(id)));
    await Promise.all(own.map((id) => this.#cluster.abortTransaction(id)));
    await this.evict();
  }

  /**
   * A client that has started over after an outage leaves its old member behind, and its next rebalance would wait for
   * the session timeout. Removes the members that stay silent while the instance tries to join.
   */
  expireSilentMembers(): void {
    const sinceMs = this.clock.now();
    const cancel = this.clock.every(MEMBER_SILENCE_MS, () => {
      const silent = [...this.members.values()].filter(({ memberId }) => (this.heardAtMs.get(memberId) ?? 0) < sinceMs);
      const isJoining = this.positions.size === 0 && (this.joinAtMs ?? 0) > sinceMs;
      if (silent.length > 0 && this.isAlive && !isJoining) return;
      cancel();
      for (const member of this.isAlive ? silent : []) void this.#cluster.evict(member);
    });
  }

  onMember(member: Member): void {
    // Later KIP-848 heartbeats omit the instance id.
    if (this.members.has(member.memberId)) return;
    this.members.set(member.memberId, member);
    this.heardAtMs.set(member.memberId, this.clock.now());
    // The response to a JoinGroup request can arrive long after the process has ended.
    if (this.#hasLeft) void this.#cluster.evict(member);
  }

  onJoin(): void {
    this.joinAtMs = this.clock.now();
    this.positions.clear();
    this.onRebalance();
  }

  onRebalance(): void {
    this.rebalanceAtMs = this.clock.now();
  }
}
