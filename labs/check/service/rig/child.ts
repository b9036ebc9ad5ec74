/** The processes of a machine. */
import type { Readable } from 'node:stream';
import type { Socket } from '../network.ts';

const SHOWN_CHARACTERS_MAX = 500;

/** Invariant: no process outlives `close`. */
export interface Processes {
  /** A string can be a script for a POSIX shell. */
  readonly hasShell?: boolean;
  /** A string is run by the shell. Children that are left when its output closes are killed. */
  start(command: string | readonly string[], env: NodeJS.ProcessEnv, cwd?: string): Child;
  /** Runs a command to its end. */
  run(
    command: string | readonly string[],
    env: NodeJS.ProcessEnv,
    timeoutMs: number,
    onStart?: (child: Child) => void,
  ): Promise<CommandResult>;
  signal(child: Child, signal: NodeJS.Signals): void;
  /** SIGKILL. `close` follows, even if a daemon has escaped with the output. */
  kill(child: Child): void;
  /**
   * Who has opened a connection that mqlab has accepted. Undefined if the system does not show that.
   * @param insidePid A process in the service's network namespace, if it has one.
   */
  originOf?(socket: Socket, insidePid?: number): Origin | undefined;
  usageOf?(child: Child): Usage;
  close(): Promise<void>;
}

/** Of a process and its descendants. 0 if the system does not show it. */
export interface Usage {
  readonly cpuMs: number;
  /** The size of their open files. */
  readonly fileBytes: number;
}

/** `own` is mqlab or one of these processes. A socket that its owner has `closed` may have been anyone's. */
export type Origin = 'own' | 'other' | 'closed';

export interface Child {
  readonly pid?: number | undefined;
  /** One of these two is set when it has exited. */
  readonly exitCode: number | null;
  readonly signalCode: NodeJS.Signals | null;
  readonly stdout: Readable | null;
  readonly stderr: Readable | null;
  /** It could not be started. */
  once(event: 'error', listener: (error: Error) => void): unknown;
  once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
  /** It has ended with its children, and all their output has been read. */
  once(event: 'close', listener: () => void): unknown;
}

export interface CommandResult {
  /** Null if the command was killed at the time limit or could not start. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The end of `stdout` may be missing. */
  readonly isTruncated?: boolean;
}

/** How a failed command ended, as the rest of a sentence about it. */
export function endingOf({ exitCode }: CommandResult): string {
  return exitCode === null ? 'timed out' : `exited with code ${exitCode}`;
}

/** The end of what a failed command printed. */
export function lastOutputOf({ stdout, stderr }: CommandResult, mask: (text: string) => string): string {
  // Masking sees more than is shown, so that it finds a secret that crosses the cut.
  return mask((stderr || stdout).trim().slice(-20 * SHOWN_CHARACTERS_MAX)).slice(-SHOWN_CHARACTERS_MAX);
}
