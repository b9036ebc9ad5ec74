/** Detects that the process that started this one has exited. npx forwards no signals when it is killed. */
import { readFileSync } from 'node:fs';
import { platformHas } from '../../ports/real/platform.ts';

const POLL_MS = 500;

export function onNpxEnd(callback: () => void): void {
  if (process.env.npm_command === 'exec') onChange(npxAncestors, callback);
}

export function onParentExit(callback: () => void): void {
  onChange(parent, callback);
}

function onChange(read: () => string, callback: () => void): void {
  const initial = read();
  const timer = setInterval(() => {
    if (read() === initial) return;
    clearInterval(timer);
    callback();
  }, POLL_MS);
  timer.unref();
}

/** An orphan gets a new parent on POSIX systems. On Windows it keeps the pid of the parent that exited. */
function parent(): string {
  try {
    process.kill(process.ppid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return 'exited';
  }
  return String(process.ppid);
}

/** The parent and, where it can be read, the grandparent: npx may start a shell in between. */
function npxAncestors(): string {
  if (!platformHas('proc')) return parent();
  try {
    const [, grandparent] = /\) \S (\d+)/.exec(readFileSync(`/proc/${process.ppid}/stat`, 'utf8')) ?? [];
    return `${parent()} ${grandparent}`;
  } catch {
    return parent();
  }
}
