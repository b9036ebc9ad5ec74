/**
 * What the operating system offers. Code that needs more than Node.js provides everywhere checks here first. It then
 * uses a fallback, or skips the work and reports the reason.
 *
 * A capability is probed where a probe is cheap, because a container can lack what its operating system usually has.
 * Each probe runs once, on first use.
 */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from './posix.ts';

export type Capability =
  /** SIGSTOP and SIGCONT. */
  | 'pause-signals'
  /** A child process can handle SIGTERM. */
  | 'sigterm'
  /** One signal can reach a process and its descendants. */
  | 'process-groups'
  /** The CPU time, memory and open files of a process can be read from /proc. */
  | 'proc'
  /** A directory that contains open files can be renamed, and an open file can be replaced or deleted. */
  | 'open-file-renames'
  | 'directory-fsync'
  | 'sendfile'
  /** A file can be evicted from the page cache with posix_fadvise. */
  | 'fadvise'
  | 'posix-shell'
  /** This process may mount a tmpfs. */
  | 'tmpfs';

interface Probe {
  readonly isAvailable: () => boolean;
  readonly reason: string;
}

const isPosix = (): boolean => process.platform !== 'win32';

const PROBES: Readonly<Record<Capability, Probe>> = {
  'pause-signals': { isAvailable: knowsPauseSignals, reason: 'this system has no SIGSTOP and SIGCONT' },
  sigterm: { isAvailable: isPosix, reason: 'SIGTERM kills a process on this system' },
  'process-groups': { isAvailable: isPosix, reason: 'this system has no process groups' },
  proc: { isAvailable: canReadProc, reason: 'this system has no /proc to read CPU time and memory from' },
  'open-file-renames': { isAvailable: isPosix, reason: 'this system cannot rename open files' },
  'directory-fsync': { isAvailable: isPosix, reason: 'this system cannot fsync a directory' },
  sendfile: { isAvailable: () => posix()?.sendfile != null, reason: 'sendfile is not available on this system' },
  fadvise: { isAvailable: () => posix()?.evict != null, reason: 'posix_fadvise is not available on this system' },
  'posix-shell': { isAvailable: () => isPosix() && fs.existsSync('/bin/sh'), reason: 'this system has no POSIX shell' },
  tmpfs: {
    isAvailable: () => process.platform === 'linux' && process.getuid?.() === 0 && platformHas('proc'),
    reason: 'mounting a tmpfs requires root on Linux',
  },
};

/** The signals that request a clean shutdown. Windows sends SIGBREAK for Ctrl-Break. */
export const SHUTDOWN_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGBREAK'] as const;

const probed = new Map<Capability, boolean>();

export function platformHas(capability: Capability): boolean {
  if (!probed.has(capability)) probed.set(capability, PROBES[capability].isAvailable());
  return probed.get(capability)!;
}

/** Returns the reason why the first missing capability is not available, or null if all are available. */
export function platformLacks(...capabilities: readonly Capability[]): string | null {
  const missing = capabilities.find((each) => !platformHas(each));
  return missing === undefined ? null : PROBES[missing].reason;
}

/** `kill` validates the signal name first. Called on an object that has no process, it sends nothing. */
function knowsPauseSignals(): boolean {
  // Loaded here to keep child_process out of the broker's startup.
  const { ChildProcess } = createRequire(import.meta.url)('node:child_process') as typeof import('node:child_process');
  try {
    ChildProcess.prototype.kill.call({}, 'SIGCONT');
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ERR_UNKNOWN_SIGNAL' && isPosix();
  }
}

function canReadProc(): boolean {
  // Wine shows that of Linux, which has other pids.
  if (!isPosix()) return false;
  try {
    return fs.readFileSync('/proc/self/stat').length > 0;
  } catch {
    return false;
  }
}
