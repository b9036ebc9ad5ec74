/**
 * Hides the machine's Unix sockets, such as those of a local database or Docker, which a network namespace leaves open.
 *
 * The keeper mounts a socket of its own over each, in a mount namespace. So it also learns which ones the service tried.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants, readFileSync, realpathSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { attempt } from '@mqlab/core/support/errors.ts';

/** A row of /proc/net/unix for a listener with a path. An abstract socket belongs to its network namespace. */
const LISTENER = /^(?:\S+ ){3}00010000 \S+ \S+ +\d+ ([^@\n].*)$/gm;
/** The C library asks these for users and host names, or logs to them. */
const OF_SYSTEM = /^\/(run|var\/lib)\/(nscd|nslcd|sss|samba|avahi-daemon|dbus|systemd\/(userdb|resolve|journal))\//;
/** A directory that every system has. It is covered only while the mounts are made, so nothing is written to a disk. */
const STAGE = '/sys';
const COVER = `at=0; for path; do mount -n --bind ${STAGE}/$at "$path" || ! [ -S "$path" ] || exit; at=$((at + 1)); done`;

/** Fails where the sockets cannot be hidden. */
export const TRIAL = `mount -n -t tmpfs mqlab ${STAGE} && umount -n -l ${STAGE}`;

/**
 * The sockets on which a server listens now, and to which this user may connect. Call it outside the namespace.
 * @param cwd Stands in for the directory of a server that listens on a relative path.
 */
export function reachableSockets(allowed: readonly string[], cwd: string): string[] {
  const socketAt = (path: string): string[] =>
    attempt(() => {
      const real = realpathSync(resolve(cwd, path));
      accessSync(real, constants.W_OK);
      return statSync(real).isSocket() ? [real] : [];
    }) ?? [];
  const kept = allowed.flatMap(socketAt);
  const listed = [...(attempt(() => readFileSync('/proc/net/unix', 'utf8')) ?? '').matchAll(LISTENER)];
  const all = new Set(listed.flatMap(([, path]) => socketAt(path!)));
  return [...all].filter((path) => !OF_SYSTEM.test(path) && !kept.includes(path));
}

/** Call it inside the namespace. */
export async function hideSockets(paths: readonly string[], onAttempt: (path: string) => void): Promise<void> {
  const run = promisify(execFile);
  await run('mount', ['-n', '-t', 'tmpfs', 'mqlab', STAGE]);
  for (const [at, path] of paths.entries()) {
    const decoy = createServer((socket) => socket.destroy()).on('connection', () => onAttempt(path));
    await once(decoy.listen(`${STAGE}/${at}`), 'listening');
  }
  await run('/bin/sh', ['-c', `${COVER}; umount -n -l ${STAGE}`, 'sh', ...paths]);
}
