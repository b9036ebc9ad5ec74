/**
 * A simulated world whose nodes are real processes.
 *
 * Invariant: simulated time is paused while a process computes, and processes are read one at a time, in the order
 * in which they were asked. A run therefore depends only on its plan and on what the program prints.
 */
import { SimWorld } from '@mqlab/core/ports/sim/world.ts';
import { ProgramFailure } from '../host/failure.ts';
import type { Happening } from './timeline.ts';

/** Of all nodes, between two requests or steps. The manual states it. */
const UNPROMPTED_MAX = { commands: 200_000, bytes: 2 ** 30 };

/** A thread runs one world at a time. Another can advance while this one waits for a process. */
let lastTurn: Promise<unknown> = Promise.resolve();

export class Simulation {
  readonly world: SimWorld;
  readonly timeline: Happening[] = [];
  /** What the programs have done so far. A command counts as 1, and so does each KiB that it moves. */
  work = 0;
  readonly #outside: (() => Promise<void>)[] = [];
  #end: { readonly error: unknown } | null = null;
  #allowance = { ...UNPROMPTED_MAX };

  constructor(seed: number) {
    this.world = new SimWorld({ seed, flushLatencyMs: [0, 0], powerCutTakes: 'everything' });
  }

  /** Runs until the script ends or `stop` is called. Returns what stopped it, or null. */
  async run(script: () => Promise<void>): Promise<unknown> {
    this.world.after(0, () => script().then(() => this.stop(null), this.stop));
    const advance = () => this.world.run({ until: () => this.#end !== null || this.#outside.length > 0 });
    while (this.#end === null) {
      await (lastTurn = lastTurn.then(advance, advance));
      if (this.#end === null) for (const task of this.#outside.splice(0)) await task();
    }
    return this.#end.error;
  }

  readonly stop = (error: unknown): void => {
    this.#end ??= { error };
  };

  /** Runs real I/O between two events of the world. */
  outside<T>(task: () => Promise<T>): Promise<T> {
    return new Promise((resolve) => {
      this.#outside.push(() => {
        const result = task();
        const resume = (): void => this.world.after(0, () => resolve(result));
        return result.then(resume, resume);
      });
    });
  }

  record(happening: Happening): void {
    if (this.#end === null) this.timeline.push(happening);
  }

  /** Call it for each request and step. Work that mqlab asks for is not a flood, however many requests it takes. */
  prompt(): void {
    this.#allowance = { ...UNPROMPTED_MAX };
  }

  /** @throws ProgramFailure if the programs keep themselves busy. */
  charge(bytes: number): void {
    this.work += 1 + bytes / 1024;
    this.#allowance.bytes -= bytes;
    if (--this.#allowance.commands < 0 || this.#allowance.bytes < 0) throw new ProgramFailure({ kind: 'event-flood' });
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.after(ms, resolve));
  }

  /** Returns whether the condition came true in time. */
  async until(condition: () => boolean, msMax: number): Promise<boolean> {
    if (msMax > 0 && !condition()) {
      let waitedMs = 0;
      await new Promise<void>((resolve) => {
        const poll = (): void => (++waitedMs >= msMax || condition() ? resolve() : this.world.after(1, poll));
        this.world.after(1, poll);
      });
    }
    return condition();
  }
}
