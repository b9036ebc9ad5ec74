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
import { killProgram, signalQuietly } from './kill.ts';

const SHELL_PROGRAM = 'while read -r pids; do living=$pids; done; for each in $living; do kill -s KILL -- $each; done';

/** Each with the argument of kill(2), which is negative for a process group. */
const living = new Map<ChildProcess, number>();
let watchdog: Socket | null = null;

function killAll(): void {
  for (const [child, pid] of living) pid < 0 ? signalQuietly(pid, 'SIGKILL') : killProgram(child);
}

/** @param leadsGroup The child was spawned in its own process group, and the whole group is killed. */
export function killOnExit<Child extends ChildProcess>(child: Child, leadsGroup = false): Child {
  if (child.pid === undefined) return child;
  // Before the other listeners, so that servers are killed before their directories are deleted.
  if (!process.listeners('exit').includes(killAll)) process.prependListener('exit', killAll);
  living.set(child, leadsGroup ? -child.pid : child.pid);
  updateWatchdog();
  // A group outlives its leader.
  return child.once(leadsGroup ? 'close' : 'exit', () => {
    living.delete(child);
    updateWatchdog();
  });
}

function updateWatchdog(): void {
  if (!platformHas('posix-shell')) return;
  watchdog ??= startWatchdog(SHELL_PROGRAM);
  watchdog.write(`${[...living.values()].join(' ')}\n`);
}

/** Starts a shell that outlives this process. Returns its stdin, which closes however this process ends. */
export function startWatchdog(program: string, ...args: readonly string[]): Socket {
  const shell = spawn('/bin/sh', ['-c', program, 'sh', ...args], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  const input = shell.stdin as Socket;
  // The watchdog is best effort. It may be missing or get killed.
  shell.on('error', () => {});
  input.on('error', () => {});
  // The watchdog must not keep this process alive.
  shell.unref();
  input.unref();
  return input;
}
