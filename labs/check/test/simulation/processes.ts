/** Runs programs by their names. A command line is split at spaces, and has no other syntax. */
import type { CommandResult, Processes } from '../../service/rig/child.ts';
import { type Host, Process, type Program } from './process.ts';

export class SimulatedProcesses implements Processes {
  readonly #host: Host;
  readonly #programs: ReadonlyMap<string, Program>;
  readonly #running = new Map<Process, Promise<void>>();
  #isClosed = false;

  constructor(host: Host, programs: ReadonlyMap<string, Program>) {
    this.#host = host;
    this.#programs = programs;
  }

  start(command: string | readonly string[], env: NodeJS.ProcessEnv): Process {
    if (this.#isClosed) throw new Error('The check has ended');
    const [name, ...args] = typeof command === 'string' ? command.split(' ') : command;
    const program = this.#programs.get(name!) ?? (() => Promise.reject(`${name}: not found`));
    const child = new Process(this.#host, env, (process) => program(process, args));
    this.#running.set(child, new Promise((resolve) => child.once('close', resolve)));
    return child.once('close', () => this.#running.delete(child));
  }

  async run(command: string, env: NodeJS.ProcessEnv, timeoutMs: number): Promise<CommandResult> {
    const child = this.start(command, env);
    const result = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (text) => (result[name] += text));
    await this.#running.get(child)!.finally(this.#host.clock.after(timeoutMs, () => this.kill(child)));
    return { ...result, exitCode: child.exitCode };
  }

  signal(child: Process, signal: NodeJS.Signals): void {
    child.signal(signal);
  }

  kill(child: Process): void {
    child.signal('SIGKILL');
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const child of this.#running.keys()) this.kill(child);
    await Promise.all(this.#running.values());
  }
}
