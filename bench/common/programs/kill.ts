/** Ends a program that this process has started, on any system. */
import { type ChildProcess, spawnSync } from 'node:child_process';
import { familyIn, processTable } from './process-table.ts';

/** On Windows, every signal kills. It also kills the descendants there, because the child may be only a shell. */
export function killProgram(child: ChildProcess, signal: NodeJS.Signals = 'SIGKILL'): void {
  const { pid } = child;
  // After its exit, the pid may be that of another process.
  if (pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  if (process.platform !== 'win32') child.kill(signal);
  else if (spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { windowsHide: true }).status !== 0) {
    const descendants = child.kill(0) ? familyIn(processTable.listSync(), pid).slice(1) : [];
    // The innermost is the program. It must not notice the end of its wrappers first.
    for (const each of descendants.toReversed()) signalQuietly(each, 'SIGKILL');
    child.kill('SIGKILL');
  }
}

/** A negative pid is a process group. */
export function signalQuietly(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has already exited.
  }
}
