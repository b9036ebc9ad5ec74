/** Runs a command so that its cleanups run on success, on an error, and after a signal. For the command line only. */

import { constants } from 'node:os';
import { killCommand } from '@mqlab/core/cli/kit/kill-command.ts';
import { onNpxEnd } from '@mqlab/core/cli/kit/npx-end.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { removeAbandoned } from '@mqlab/core/ports/real/scratch-directory.ts';
import { hasCleanups, printLeftovers, runCleanups } from './cleanups.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
type Signal = (typeof SIGNALS)[number];
/** One Ctrl-C can arrive twice: from the terminal, and forwarded by npm. */
const REPEAT_MS_MIN = 1000;
const EXIT_FAILED = 1;

interface CleanupOptions {
  /** Receives uncaught errors, and the command continues. By default they stop it. */
  readonly onUncaught?: (error: unknown) => void;
  /** The exit code after a signal. Default: 128 plus the signal's number. */
  readonly interruptedExitCode?: number;
  /** A second Ctrl-C prints what is left, but does not exit. For a command that must not leave a broker down. */
  readonly finishesCleanup?: boolean;
}

const stopper = new AbortController();
/** Aborted as soon as the command is stopped, before any cleanup runs. */
export const STOPPED: AbortSignal = stopper.signal;

let isListening = false;
let stoppedAtMs: number | null = null;

/**
 * Runs the command, then the cleanups that it left. After a signal the returned promise never settles, so that an
 * error of the interrupted command cannot end the process before the cleanups have run.
 */
export async function withCleanup<T>(command: () => Promise<T>, options: CleanupOptions = {}): Promise<T> {
  cleanUpOnSignals(options);
  // A killed run may have filled the disk that this one needs.
  const outcome = removeAbandoned().then(command);
  await outcome.catch(() => {});
  if (stoppedAtMs === null) await runCleanups();
  return stoppedAtMs === null ? outcome : new Promise(() => {});
}

/**
 * After a signal or an uncaught error, runs the cleanups and exits. A second Ctrl-C exits at once and prints what is
 * left. Only the first call has an effect.
 */
export function cleanUpOnSignals(options: CleanupOptions = {}): void {
  if (isListening) return;
  isListening = true;
  const stop = (exitCode: number): void => {
    stoppedAtMs = performance.now();
    stopper.abort();
    const hint = options.finishesCleanup ? '' : ' Press Ctrl-C again to exit immediately.';
    if (hasCleanups()) note(`\nmqlab: cleaning up.${hint}`);
    void runCleanups().then((errors) => {
      for (const error of errors) note(`mqlab: ${messageOf(error)}`);
      if (options.finishesCleanup && !hasCleanups()) note('mqlab: cleanup is complete.');
      process.exit(exitCode);
    });
  };
  const onSignal = (signal: Signal): void => {
    const exitCode = options.interruptedExitCode ?? 128 + constants.signals[signal];
    if (stoppedAtMs === null) stop(exitCode);
    else if (signal === 'SIGINT' && performance.now() - stoppedAtMs > REPEAT_MS_MIN) {
      if (!options.finishesCleanup) process.exit(exitCode);
      printLeftovers();
      note(`mqlab: still cleaning up. To do the above yourself, first run: ${killCommand(process.pid, 'SIGKILL')}`);
    }
  };
  for (const signal of SIGNALS) process.on(signal, () => onSignal(signal));
  onNpxEnd(() => onSignal('SIGTERM'));
  process.on('uncaughtException', (error) => {
    // The command is still running, and fails in many ways once its topics and connections are gone.
    if (stoppedAtMs !== null) return;
    if (options.onUncaught !== undefined) return options.onUncaught(error);
    note(`mqlab: ${error instanceof Error ? error.stack : error}`);
    stop(EXIT_FAILED);
  });
}

export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return (process.env.MQLAB_DEBUG && error.stack) || error.message;
}
