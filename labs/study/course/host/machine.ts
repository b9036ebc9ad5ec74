/**
 * The machine of one incarnation of a node. It passes events to the program one at a time, and runs its commands.
 *
 * Invariant: after `stop` or a failure, no command runs and no callback is called. Requests then stay unanswered.
 */
import type { Clock, Timer } from '@mqlab/core/ports/clock.ts';
import type { Disk, DiskOutcome } from './disk.ts';
import { ProgramFailure } from './failure.ts';
import type { Channel } from './program.ts';
import { type Command, type Notice, parseReply, type Reply, type Request } from './protocol.ts';

interface MachineOptions {
  readonly channel: Channel;
  readonly clock: Clock;
  readonly disk: Disk;
  /** One event with more commands, or more bytes read and appended, is a flood. */
  readonly eventMax: { readonly commands: number; readonly bytes: number };
  /** Returns false if there is no such node. */
  send(to: string, body: unknown): boolean;
  /** A ProgramFailure, or whatever the channel or a callback threw. */
  onFailure(error: unknown): void;
  /** Both can stop the machine. */
  beforeCommand?(command: Command): void;
  afterCommand?(command: Command, outcome: DiskOutcome): void;
}

/** Of queued events, and of timers. A caller must keep fewer requests than this in flight. */
const WAITING_MAX = 10_000;

type OnReply = (reply: never) => void;

export class Machine {
  readonly #options: MachineOptions;
  readonly #queue: { readonly event: Request | Notice; readonly onReply?: OnReply }[] = [];
  readonly #unanswered = new Map<number, { readonly type: Request['type']; readonly onReply: OnReply }>();
  readonly #timers = new Set<Timer>();
  #id = 0;
  #isBusy = false;
  #isStopped = false;

  /** The first event must be `recover`. */
  constructor(options: MachineOptions) {
    this.#options = options;
  }

  /** Whether it is handling an event. */
  get isBusy(): boolean {
    return this.#isBusy && !this.#isStopped;
  }

  notify(event: Notice): void {
    this.#enqueue(event);
  }

  request<Of extends Request>(request: Of, onReply: (reply: Reply<Of['type']>) => void): void {
    this.#enqueue(request, onReply);
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#timers) timer.cancel();
  }

  #enqueue(event: Request | Notice, onReply?: OnReply): void {
    if (this.#isStopped) return;
    if (this.#queue.push({ event, onReply }) > WAITING_MAX) this.#fail(new ProgramFailure({ kind: 'event-flood' }));
    else if (!this.#isBusy) void this.#work();
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return;
    this.stop();
    this.#options.onFailure(error);
  }

  async #work(): Promise<void> {
    this.#isBusy = true;
    while (this.#queue.length > 0 && !this.#isStopped) {
      const { event, onReply } = this.#queue.shift()!;
      this.#id++;
      if (onReply !== undefined) this.#unanswered.set(this.#id, { type: event.type as Request['type'], onReply });
      try {
        await this.#handle(event);
      } catch (error) {
        if (error instanceof ProgramFailure) error.event = event.type;
        this.#fail(error);
      }
    }
    this.#isBusy = false;
  }

  async #handle({ type, ...fields }: Request | Notice): Promise<void> {
    const { channel, clock, eventMax, beforeCommand, afterCommand } = this.#options;
    channel.write({ type, id: this.#id, now: Math.floor(clock.monotonic()), ...fields });
    for (let [commands, bytes] = [0, 0]; ;) {
      for (const command of await channel.read()) {
        if (!this.#isStopped) beforeCommand?.(command);
        if (this.#isStopped) return;
        const outcome = await this.#run(command);
        if (!this.#isStopped) afterCommand?.(command, outcome);
        if (this.#isStopped || command.type === 'done') return;
        bytes += outcome.bytes ?? 0;
        if (++commands > eventMax.commands || bytes > eventMax.bytes)
          throw new ProgramFailure({ kind: 'flood', line: JSON.stringify(command) });
        if (outcome.result !== undefined) channel.write(outcome.result);
      }
    }
  }

  async #run(command: Command): Promise<DiskOutcome> {
    switch (command.type) {
      case 'done':
        if (command.id !== this.#id)
          throw new ProgramFailure({ kind: 'wrong-done', id: command.id, expected: this.#id });
        return {};
      case 'reply':
        this.#reply(command);
        return {};
      case 'timer':
        this.#setTimer(command.name, command.ms);
        return {};
      case 'send':
        if (this.#options.send(command.to, command.body)) return {};
        throw new ProgramFailure({ kind: 'bad-field', line: JSON.stringify(command), field: 'to', expected: 'node' });
      default:
        return this.#options.disk.run(command);
    }
  }

  #reply(command: { readonly id: number; readonly error?: unknown }): void {
    const request = this.#unanswered.get(command.id);
    this.#unanswered.delete(command.id);
    if (request !== undefined) request.onReply(parseReply(request.type, command) as never);
    // A program cannot tell whether an event of a later stage is a request.
    else if (command.error !== 'UNSUPPORTED') throw new ProgramFailure({ kind: 'wrong-reply', id: command.id });
  }

  #setTimer(name: string, ms: number): void {
    if (this.#timers.size >= WAITING_MAX) throw new ProgramFailure({ kind: 'event-flood' });
    const timer = this.#options.clock.setTimer(ms, () => {
      this.#timers.delete(timer);
      this.notify({ type: 'timer', name });
    });
    this.#timers.add(timer);
  }
}
