/** One process of the service: what is known about it, and what can be done to it. `launcher.ts` starts it. */

import { CLOCK, type Clock } from '../clock.ts';
import type { Socket } from '../network.ts';
import type { Child, Processes } from './child.ts';
import type { Addresses } from './environment.ts';

export class Instance {
  readonly name: string;
  /** The name of its service. Empty if there is only one. */
  readonly service: string;
  readonly clock: Clock;
  readonly startedAtMs: number;
  /** The last lines of stdout and stderr, masked. */
  readonly output: string[] = [];
  /** By `TOPIC-PARTITION`, the offset of its latest Fetch request. */
  readonly positions = new Map<string, number>();
  /** The ports at which it reaches mqlab. */
  readonly ports = new Set<number>();
  /** The stores that it has reached through a guard, but not through a dependency's proxy. */
  readonly detours = new Set<string>();
  isAlive = true;
  isPaused = false;
  /** mqlab has asked it to end. */
  isSignaled = false;
  /** After that, it has left its group or closed its connection to the broker in order. */
  hasSignedOff = false;
  /** It started during a fault, so its start time is not typical. */
  isDelayed = false;
  /** The check is over, and the broker may be gone. */
  isAbandoned = false;
  /** When it first fetched the topic, or with `--send` opened its port. */
  readyAtMs: number | null = null;
  joinAtMs: number | null = null;
  /** When it last printed a line or used an API of the broker for the first time. */
  signAtMs: number;
  /** When it last learned of a rebalance. */
  rebalanceAtMs = 0;
  /** When the broker last closed the connection of one of its consumers, because it had missed its heartbeats. */
  silencedAtMs = 0;
  /** Returns a promise to delay a heartbeat until it resolves. */
  beforeHeartbeat: (() => Promise<void> | undefined) | undefined;
  /** The same for a Fetch request. */
  beforeFetch: (() => Promise<void>) | undefined;
  /** If set, one partition fails in the next Fetch response that has records. Gets its name. */
  onDeniedFetch: ((partition: string) => void) | undefined;
  /** While it is set, the broker does not notice the end of the process. It is called then, and resolves at the timeout. */
  keepSession: (() => Promise<void>) | undefined;
  /** How it ended, if mqlab did not ask it to. */
  exit: string | null = null;
  /** Why its command could not be started. */
  startError: string | undefined;
  /** These five are set when it is launched. */
  addresses!: Addresses;
  child!: Child;
  /** Closes its connections to a dependency, or to the broker. */
  disconnect!: (channel: string) => void;
  /** Hands a connection to its proxy for a dependency, or for the broker. */
  accept!: (channel: string, socket: Socket) => void;
  /** Resolves when it has left its groups and has no open transaction. */
  ended!: Promise<void>;
  readonly #broker: Sessions;
  readonly #processes: Processes;

  constructor(name: string, broker: Sessions, processes: Processes, service = '', clock: Clock = CLOCK) {
    this.clock = clock;
    this.startedAtMs = clock.now();
    this.signAtMs = this.startedAtMs;
    this.name = name;
    this.service = service;
    this.#broker = broker;
    this.#processes = processes;
  }

  get session(): Session {
    return this.#broker.sessionOf(this);
  }

  /** Whether it can take messages. */
  get isReady(): boolean {
    return this.isAlive && !this.isPaused && this.readyAtMs !== null;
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
    await this.session.evict();
  }

  /** Ends its sessions and its transactions, except those whose id another instance has taken over. */
  async leave(others: readonly Instance[]): Promise<void> {
    await this.session.end?.(others);
    await this.evict();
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

export interface Sessions {
  /** Returns the same session for the same instance. */
  sessionOf(instance: Instance): Session;
}

/** What the broker keeps for one instance. */
export interface Session {
  /** It has been admitted to a group, so its identities are known. */
  readonly isMember?: boolean;
  /** The ids with which it fences another instance that has the same. */
  readonly identities?: readonly string[];
  /** Does at once what missed heartbeats would do: its messages go to other instances. */
  evict(): Promise<void>;
  /** The process has ended, and is about to be evicted. Ends what it has left open, unless another has taken it over. */
  end?(others: readonly Instance[]): Promise<void>;
  /** The timers that the instance may be waiting for, if it has made no progress since then. They may have ended. */
  timersSince?(sinceMs: number): Timer[];
  /** When the most silent connection of its consumers last sent anything. Absent without a negotiated heartbeat. */
  lastHeardAtMs?(): number | undefined;
  /** Called when the broker is reachable again. */
  onOutageEnded?(): void;
}

export interface Timer {
  /** Such as `session timeout`. */
  readonly name: string;
  readonly ms: number;
  readonly endsAtMs: number;
  /** The service does not wait for it, but may take this long. It is stuck if mqlab's own wait ends first. */
  readonly isLimit?: boolean;
}

export interface Member {
  readonly groupId: string;
  readonly type: 'Classic' | 'Consumer';
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}
