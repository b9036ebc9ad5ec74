/**
 * Kills child processes when this process exits, even after SIGKILL.
 *
 * On a normal exit, an exit handler kills them. For all other cases, a watchdog shell receives the current pids on its
 * stdin, and kills the last ones that it received when stdin closes. The shell runs in a separate session, so Ctrl-C
 * does not stop it. Without a POSIX shell, only the exit handler applies.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { killProgram } from './programs/kill.ts';

const SHELL_PROGRAM = 'while read -r pids; do living=$pids; done; [ -z "$living" ] || kill -9 $living';

const living = new Set<ChildProcess>();
let watchdog: Socket | null = null;

function killAll(): void {
  for (const child of living) killProgram(child);
}

export function killOnExit(child: ChildProcess): void {
  if (child.pid === undefined) return;
  // Before the other listeners, so that servers are killed before their directories are deleted.
  if (!process.listeners('exit').includes(killAll)) process.prependListener('exit', killAll);
  living.add(child);
  updateWatchdog();
  child.once('exit', () => {
    living.delete(child);
    updateWatchdog();
  });
}

function updateWatchdog(): void {
  if (!platformHas('posix-shell')) return;
  watchdog ??= startShell();
  watchdog.write(`${[...living].map(({ pid }) => pid).join(' ')}\n`);
}

function startShell(): Socket {
  const shell = spawn('sh', ['-c', SHELL_PROGRAM], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  const input = shell.stdin as Socket;
  // The watchdog is best effort. It may be missing or get killed.
  shell.on('error', () => {});
  input.on('error', () => {});
  // The watchdog must not keep this process alive.
  shell.unref();
  input.unref();
  return input;
}

/** @deprecated Use killOnExit. */
export const endWithThisProcess = killOnExit;
