/**
 * The pipe from a parent process to the stdin of a node that it started.
 *
 * The operating system closes the pipe when the parent exits, even on SIGKILL, and the node then exits too. The parent
 * requests a clean shutdown through the same pipe, because SIGTERM kills a process on Windows.
 */
import { fstatSync } from 'node:fs';
import type { Writable } from 'node:stream';

/** The environment variable that tells a node that its stdin is such a pipe. */
export const LIFELINE = 'MQLAB_LIFELINE';

const STDIN = 0;

export function onLifelineEnd(callback: () => void): void {
  process.stdin.once('close', callback);
  process.stdin.on('error', () => {});
  process.stdin.resume();
}

/** Any data on the pipe is a shutdown request. The pipe stays open, so that the node still notices a dead parent. */
export function requestShutdown(stdin: Writable): void {
  // The node may have exited already.
  stdin.on('error', () => {});
  stdin.write('shutdown\n');
}

export function onShutdownRequest(callback: () => void): void {
  process.stdin.once('data', callback);
}

/** False if stdin is /dev/null or a regular file. No other process can close those. */
export function canStdinClose(): boolean {
  const stat = fstatSync(STDIN);
  return process.stdin.isTTY === true || !(stat.isFile() || stat.isCharacterDevice());
}
