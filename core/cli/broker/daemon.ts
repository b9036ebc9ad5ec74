/**
 * `mqlab broker --daemon`: runs the same command line again in a detached process, whose output goes to a new log file.
 *
 * The command follows that file, and returns when the broker is ready or has failed. A node of a cluster cannot be ready
 * before a majority of the controllers runs, and a script may start those next. So for it, the command waits only briefly.
 */

import { spawn } from 'node:child_process';
import { mkdirSync, openSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LIFELINE } from '../../local-cluster/lifeline.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
import { readUserFile } from '../../ports/real/user-files.ts';
import { UsageError } from '../../support/usage-error.ts';
import { killCommand } from '../kit/kill-command.ts';
import { note, say } from '../kit/output.ts';
import { DAEMON, JOINING } from './daemon-protocol.ts';

const POLL_MS = 20;
/** Enough to report a port or a directory that is in use. */
const JOINING_MS_MAX = 2_000;
const READY = /^ready .*(?=\r?\n)/m;

export async function startDaemon(): Promise<void> {
  const { path, fd } = newLogFile();
  // The broker must outlive npx and this process.
  const { npm_command: _npx, [LIFELINE]: _lifeline, ...environment } = process.env;
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', fd, fd],
    env: { ...environment, [DAEMON]: '1' },
  });
  let exitCode: number | null = null;
  child.once('error', (error) => {
    note(`mqlab: ${error.message}`);
    exitCode = 1;
  });
  child.once('exit', (code) => (exitCode = code || 1));
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, () => child.kill());

  let deadlineMs = Number.POSITIVE_INFINITY;
  const read = (): string => readUserFile(path, 'table').toString();
  for (let text = ''; exitCode === null && !READY.test(text) && performance.now() < deadlineMs; text = read()) {
    if (text.includes(JOINING)) deadlineMs = Math.min(deadlineMs, performance.now() + JOINING_MS_MAX);
    await sleep(POLL_MS);
  }
  child.unref();
  const text = read();
  for (const line of text.split(/\r?\n/)) if (line !== '' && !line.startsWith('ready ')) note(line);
  if (exitCode !== null) {
    note(`mqlab: the broker did not start. Its log is ${path}`);
    process.exitCode = exitCode;
    return;
  }
  note(`The broker runs in the background and logs to ${path}. Stop it with: ${killCommand(child.pid, 'SIGTERM')}`);
  say(`${READY.exec(text)?.[0] ?? 'starting'} pid=${child.pid}`);
}

/** As for Kafka's scripts, `LOG_DIR` names the directory. An existing file is never reused. */
function newLogFile(): { readonly path: string; readonly fd: number } {
  const directory = resolve(process.env.LOG_DIR || 'logs');
  const time = new Date().toISOString().replace(/[-:]|\..*/g, '');
  const path = resolve(directory, `broker-${time}-${process.pid}.log`);
  try {
    mkdirSync(directory, { recursive: true });
    return { path, fd: openSync(path, 'ax') };
  } catch (error) {
    throw new UsageError(
      `--daemon cannot create its log: ${(error as Error).message}. Set LOG_DIR to another directory`,
    );
  }
}
