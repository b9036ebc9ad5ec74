/**
 * One process of a learner's program, as a source of commands.
 *
 * Invariant: what `read` returns depends only on what the program printed, not on how the pipe divided it. Real time
 * decides only whether the program hangs. Its output is buffered within bounds.
 */
import type { ChildProcess } from 'node:child_process';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Processes } from '../../../check/service/rig/real/processes.ts';
import { bareLoopCpuShare } from '../../../kit/machine-load.ts';
import { ProgramFailure } from './failure.ts';
import { type Command, parseCommand } from './protocol.ts';

/** How to start the program. */
export interface Launch {
  /** The working directory, as an absolute path. */
  readonly directory: string;
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** After this long without a complete output, the program hangs. A busy machine gets proportionally more. */
  readonly timeoutMs: number;
}

export interface Channel {
  write(line: object): void;
  /**
   * The next commands, up to one that makes the program wait: `read`, `list` or `done`.
   * @throws ProgramFailure, or UsageError if the program could not be started.
   */
  read(): Promise<readonly Command[]>;
}

/** A program from its start to its crash. */
export type Incarnation = Channel & Pick<Program, 'stderr' | 'onStderr' | 'closed' | 'kill'>;

/** Of the `read` in progress. */
interface Wait {
  ms: number;
  isHung: boolean;
  cpuShare?: number;
}

const LINES_MAX = 50_000;
const CHARACTERS_MAX = 64 * 1024 * 1024;
const STDERR_CHARACTERS_KEPT = 8192;
const TICK_MS = 250;

export class Program implements Channel {
  /** The end of what it has written to stderr. */
  stderr = '';
  onStderr: ((text: string) => void) | null = null;
  offersReload = false;
  /** Resolves with the exit code or the signal, once all output has arrived. */
  readonly closed: Promise<string>;
  readonly #processes: Processes;
  readonly #child: ChildProcess;
  readonly #timeoutMs: number;
  #lines: string[] = [];
  #unfinished = '';
  #awaitsLine = false;
  #ended: Error | null = null;
  #wait: Wait | null = null;
  #wake: (() => void) | null = null;

  constructor(processes: Processes, { directory, command, env, timeoutMs }: Launch) {
    this.#processes = processes;
    this.#timeoutMs = timeoutMs;
    const child = (this.#child = processes.start(command, env, directory));
    child.stdin!.on('error', () => {});
    child.stdout!.setEncoding('utf8').on('data', (text: string) => this.#receive(text));
    child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.stderr = (this.stderr + text).slice(-STDERR_CHARACTERS_KEPT);
      this.onStderr?.(text);
    });
    child.once('error', ({ code }: NodeJS.ErrnoException) => {
      this.#ended = new UsageError(
        `Could not start ${command[0]} in ${directory} (${code}). Expected an executable file.`,
      );
    });
    // A child of the program can keep the pipes open.
    child.once('exit', () => processes.signal(child, 'SIGKILL'));
    const ticks = setInterval(() => this.#tick(), TICK_MS).unref();
    this.closed = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        clearInterval(ticks);
        const status = signal ?? `code ${code}`;
        this.#ended ??= new ProgramFailure({ kind: 'exit', status });
        this.#wake?.();
        resolve(status);
      });
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  write(line: object): void {
    this.#awaitsLine = false;
    this.#child.stdin!.write(`${JSON.stringify(line)}\n`);
  }

  async read(): Promise<readonly Command[]> {
    const commands: Command[] = [];
    let [lineCount, characters] = [0, 0];
    const wait: Wait = (this.#wait = { ms: 0, isHung: false });
    try {
      for (;;) {
        for (const [at, line] of this.#lines.entries()) {
          characters += line.length;
          if (++lineCount > LINES_MAX || characters > CHARACTERS_MAX) throw new ProgramFailure({ kind: 'flood', line });
          if (line.trim() === '') continue;
          const command = parseCommand(line.trim());
          commands.push(command);
          if (command.type !== 'done' && command.type !== 'read' && command.type !== 'list') continue;
          this.#lines = this.#lines.slice(at + 1);
          this.#awaitsLine = true;
          this.offersReload ||= 'reloads' in command && command.reloads === true;
          return commands;
        }
        this.#lines = [];
        const unfinished = this.#unfinished;
        if (characters + unfinished.length > CHARACTERS_MAX)
          throw new ProgramFailure({ kind: 'flood', line: unfinished });
        if (this.#ended !== null) throw this.#ended;
        if (wait.isHung) throw new ProgramFailure({ kind: 'hang', seconds: this.#timeoutMs / 1000, unfinished });
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
          this.#child.stdout!.resume();
        });
        this.#wake = null;
      }
    } finally {
      this.#wait = null;
    }
  }

  /** Tells it to discard its memory. Returns false if it has not offered that, or is not waiting for a line. */
  reload(): boolean {
    if (!this.offersReload || !this.#awaitsLine) return false;
    this.write({ type: 'reload', id: 0 });
    return true;
  }

  /** Sends SIGKILL to the program and its children. */
  kill(): void {
    this.#processes.kill(this.#child);
    this.#child.stdout!.destroy();
  }

  #receive(text: string): void {
    const lines = text.split('\n');
    lines[0] = this.#unfinished + lines[0];
    this.#unfinished = lines.pop()!;
    this.#lines = this.#lines.concat(lines);
    if (this.#wake === null) this.#child.stdout!.pause();
    else this.#wake();
  }

  /** Counts ticks, so that time in which mqlab itself was suspended is not held against the program. */
  #tick(): void {
    const wait = this.#wait;
    if (wait === null) return;
    // The first tick can come at once, so it does not count.
    wait.isHung = wait.ms >= this.#timeoutMs && wait.ms * (wait.cpuShare ??= bareLoopCpuShare()) >= this.#timeoutMs;
    wait.ms += TICK_MS;
    if (wait.isHung) this.#wake?.();
  }
}
