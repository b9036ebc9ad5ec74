/**
 * Keeps one process of the learner's program running, and passes requests to it in order.
 *
 * Invariants: every request resolves, and none is sent twice, because retries belong to the Kafka client. The requests
 * that await a reply are so small that the program can handle all of them in one event without flooding its output.
 */
import type { Clock, Timer } from '@mqlab/core/ports/clock.ts';
import { Processes } from '../../../check/service/rig/real/processes.ts';
import type { Disk } from '../host/disk.ts';
import { ProgramFailure } from '../host/failure.ts';
import { Machine } from '../host/machine.ts';
import { type Launch, Program } from '../host/program.ts';
import type { Reply, Request } from '../host/protocol.ts';
import { MESSAGES, type Message, type Report, ServeFailure } from './messages.ts';

interface SupervisorOptions {
  readonly launch: Launch;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly retention: number;
  readonly report: Report;
  onStderr(text: string): void;
}

const MI = 1024 * 1024;
/** Of the records in one request or reply. */
export const REQUEST_CHARACTERS_MAX = 4 * MI;
/** JSON escapes and base64 can turn one character into eight, and the output of an event is limited to 64 MiB. */
const SENT_MAX = { requests: 1000, characters: 7 * MI };
const QUEUED_MAX = { requests: 50_000, characters: 256 * MI };
/** Recovery may read the whole disk, one record at a time. */
const EVENT_MAX = { commands: 10_000_000, bytes: 4096 * MI };
/** Requests fail meanwhile, so that those behind a failed one do not overtake its retry. */
const RESTART_DELAY_MS = 200;
const FAILURES_MAX = 5;
/** A process that has worked for this long is not part of a crash loop. */
const HEALTHY_MS = 60_000;
const TICK_MS = 100;

interface Call {
  readonly request: Request;
  readonly characters: number;
  resolve(reply: unknown): void;
  /** How long the program has been idle without replying. */
  idleMs: number;
}

interface Incarnation {
  readonly program: Program;
  readonly machine: Machine;
  readonly queued: Set<Call>;
  readonly sent: Set<Call>;
  readonly characters: { queued: number; sent: number };
  recoveredAtMs?: number;
  exitStatus?: string;
}

export class Supervisor {
  /** Rejects when the program will not be restarted: with ServeFailure, or UsageError if it cannot be started. */
  readonly failed: Promise<never>;
  readonly #options: SupervisorOptions;
  readonly #processes: Processes;
  #giveUp: (error: unknown) => void = () => {};
  #onFirstRecovery: (() => void) | null = null;
  #current: Incarnation | null = null;
  #timer: Timer | null = null;
  #failures = 0;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    this.#processes = new Processes(options.launch.directory);
    this.failed = new Promise((_, reject) => {
      this.#giveUp = reject;
    });
    this.failed.catch(() => {});
  }

  get pid(): number | undefined {
    return this.#current?.program.pid;
  }

  /** Resolves when the program has recovered. A failure before that is final. */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#onFirstRecovery = resolve;
      this.failed.catch(reject);
      this.#spawn();
    });
  }

  /**
   * @param characters The most that the records of the request or its reply can have.
   * @returns Null if the program is down or overloaded. The request may have taken effect.
   */
  request<Of extends Request>(request: Of, characters = 0): Promise<Reply<Of['type']> | null> {
    return new Promise((resolve) => {
      const current = this.#current;
      if (current === null) return resolve(null);
      if (current.queued.size >= QUEUED_MAX.requests || current.characters.queued >= QUEUED_MAX.characters)
        return resolve(null);
      current.queued.add({ request, characters, resolve, idleMs: 0 });
      current.characters.queued += characters;
      this.#send(current);
    });
  }

  async close(): Promise<void> {
    this.#stop();
    await this.#processes.close();
  }

  #send(current: Incarnation): void {
    const { machine, queued, sent, characters } = current;
    for (const call of queued) {
      if (sent.size >= SENT_MAX.requests || characters.sent + call.characters > SENT_MAX.characters) return;
      queued.delete(call);
      characters.queued -= call.characters;
      sent.add(call);
      characters.sent += call.characters;
      machine.request(call.request, (reply) => {
        sent.delete(call);
        characters.sent -= call.characters;
        call.resolve(reply);
        this.#send(current);
      });
    }
  }

  #spawn(): void {
    const { launch, clock, disk, retention, report, onStderr } = this.#options;
    const program = new Program(this.#processes, launch);
    program.onStderr = onStderr;
    const machine = new Machine({
      channel: program,
      clock,
      disk,
      eventMax: EVENT_MAX,
      send: () => false,
      onFailure: (error) => {
        if (error instanceof ProgramFailure) return this.#restart(current, MESSAGES.failed(error));
        this.#stop();
        this.#giveUp(error);
      },
      afterCommand: ({ type }) => {
        if (type !== 'done' || current.recoveredAtMs !== undefined) return;
        current.recoveredAtMs = clock.monotonic();
        if (this.#onFirstRecovery === null) report(MESSAGES.restarted(program.pid!));
        else this.#onFirstRecovery();
        this.#onFirstRecovery = null;
      },
    });
    const characters = { queued: 0, sent: 0 };
    const current: Incarnation = { program, machine, queued: new Set(), sent: new Set(), characters };
    this.#current = current;
    void program.closed.then((status) => {
      current.exitStatus = status;
    });
    machine.notify({ type: 'recover', node: 'n1', retention });
    this.#watch(current);
  }

  /** The machine notices failures only during an event. */
  #watch(current: Incarnation): void {
    const { clock, launch } = this.#options;
    this.#timer = clock.setTimer(TICK_MS, () => this.#watch(current));
    if (current.machine.isBusy) return;
    if (current.exitStatus !== undefined) return this.#restart(current, MESSAGES.exited(current.exitStatus));
    const [oldest] = current.sent;
    if (oldest === undefined) return;
    oldest.idleMs += TICK_MS;
    if (oldest.idleMs > launch.timeoutMs)
      this.#restart(current, MESSAGES.noReply(oldest.request.type, launch.timeoutMs / 1000));
  }

  #restart({ recoveredAtMs, exitStatus }: Incarnation, reason: Message): void {
    const { clock, launch, report } = this.#options;
    this.#stop();
    if (this.#onFirstRecovery !== null) return this.#giveUp(new ServeFailure(reason));
    // The learner is invited to kill the program, which is not its fault.
    const wasKilled = exitStatus === 'SIGKILL';
    report(wasKilled ? MESSAGES.exited(exitStatus) : reason);
    if (recoveredAtMs !== undefined && (wasKilled || clock.monotonic() - recoveredAtMs > HEALTHY_MS + launch.timeoutMs))
      this.#failures = 0;
    if (++this.#failures >= FAILURES_MAX) this.#giveUp(new ServeFailure(MESSAGES.crashLoop(FAILURES_MAX)));
    else this.#timer = clock.setTimer(RESTART_DELAY_MS, () => this.#spawn());
  }

  #stop(): void {
    this.#timer?.cancel();
    if (this.#current === null) return;
    const { machine, program, sent, queued } = this.#current;
    this.#current = null;
    machine.stop();
    program.kill();
    for (const call of [...sent, ...queued]) call.resolve(null);
  }
}
