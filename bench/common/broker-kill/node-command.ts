/**
 * Runs a user's shell command for a node of their cluster, with `{id}` replaced.
 *
 * Rejects with the command's output unless it exits with 0 within `COMMAND_MS_MAX`. The output goes to a deleted file.
 * A broker that the command starts in the background would hold a pipe open, and break on it when mqlab exits.
 */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, readSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { killProgram, signalQuietly } from '../programs/kill.ts';

const COMMAND_MS_MAX = 120_000;
const OUTPUT_BYTES_MAX = 4096;

/** Shell commands that act on a node of the external cluster. `{id}` is replaced with the node id. */
export interface NodeCommands {
  readonly kill?: string;
  readonly start?: string;
  readonly pause?: string;
  readonly resume?: string;
  /** `--allow-outage`: the commands run without a check that the cluster can lose the broker. */
  readonly allowsOutage?: boolean;
}

export interface CommandOptions {
  /** Runs it in a separate session. Ctrl-C then reaches neither it nor a broker that it starts, but it cannot prompt. */
  readonly isDetached?: boolean;
  /** Leaves it running after the timeout, because it may be the broker itself. */
  readonly mayKeepRunning?: boolean;
}

export function nodeCommandText(command: string, id: number): string {
  return command.replaceAll('{id}', String(id));
}

function tailOf(file: number): string {
  const tail = Buffer.alloc(OUTPUT_BYTES_MAX);
  const position = Math.max(0, fstatSync(file).size - tail.length);
  return tail.toString('utf8', 0, readSync(file, tail, 0, tail.length, position));
}

export async function runNodeCommand(command: string, id: number, options: CommandOptions = {}): Promise<void> {
  const text = nodeCommandText(command, id);
  const path = join(tmpdir(), `mqlab-command-${randomUUID()}`);
  const output = openSync(path, 'ax+', 0o600);
  try {
    unlinkSync(path);
    const detached = options.isDetached === true && platformHas('posix-shell');
    const child = spawn(text, { shell: true, detached, stdio: ['ignore', output, output] });
    const timeout = AbortSignal.timeout(COMMAND_MS_MAX);
    const [code, signal] = await once(child, 'exit', { signal: timeout }).catch((error) => {
      if (!timeout.aborted) throw error;
      child.unref();
      if (!options.mayKeepRunning) detached ? signalQuietly(-child.pid!, 'SIGTERM') : killProgram(child, 'SIGTERM');
      return [null, `timed out after ${COMMAND_MS_MAX / 1000} s`];
    });
    if (code !== 0) throw new Error(`${text}: ${signal ?? `exit code ${code}`}\n${tailOf(output)}`.trim());
  } finally {
    closeSync(output);
  }
}
