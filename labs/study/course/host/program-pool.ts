/**
 * Supplies the incarnations of a program. Starting a process costs more than most plans do, so a program may offer to
 * load its code again in a process that has served before.
 *
 * Invariant: a node never restarts in the process in which it has just crashed.
 */
import { Processes } from '../../../check/service/rig/real/processes.ts';
import { type Incarnation, type Launch, Program } from './program.ts';

/** Processes start or reload ahead of their use, on another core. */
const SPARES = 2;

export class ProgramPool {
  readonly #launch: Launch;
  readonly #processes: Processes;
  readonly #unused: Program[] = [];
  readonly #reloaded: Program[] = [];
  readonly #startsAhead: number;
  #first: Program | undefined;

  /** @param isSerial Starts a process only when it is needed. */
  constructor(launch: Launch, isSerial: boolean) {
    this.#startsAhead = isSerial ? 0 : SPARES;
    this.#launch = launch;
    this.#processes = new Processes(launch.directory);
  }

  /** Known once the program has handled an event. */
  get offersReload(): boolean {
    return this.#first?.offersReload ?? false;
  }

  /** Returns a process that has not been used. */
  start(): Program {
    while (this.#unused.length <= this.#startsAhead) this.#unused.push(new Program(this.#processes, this.#launch));
    this.#first ??= this.#unused[0];
    return this.#unused.shift()!;
  }

  /** Returns freshly loaded code, in a process that may have been used. Its stderr is not reported. */
  reuse(): Incarnation {
    const ready = this.#reloaded.length >= SPARES ? this.#reloaded : this.#unused;
    const program = ready.shift() ?? new Program(this.#processes, this.#launch);
    let isReloading = ready === this.#reloaded;
    let isKilled = false;
    let line: object;
    return {
      stderr: '',
      onStderr: null,
      closed: Promise.resolve('SIGKILL'),
      // A read follows each write. The line is held until then, because the program must first end its `reload`.
      write: (next) => {
        line = next;
      },
      read: async () => {
        if (isKilled) throw new Error('The incarnation has ended');
        if (isReloading) await program.read();
        isReloading = false;
        program.write(line);
        return program.read();
      },
      kill: () => {
        if (isKilled) return;
        isKilled = true;
        if (isReloading || program.reload()) this.#reloaded.push(program);
        else program.kill();
      },
    };
  }

  async close(): Promise<void> {
    for (const spare of [...this.#unused, ...this.#reloaded]) spare.kill();
    await this.#processes.close();
  }
}
