/** Runs a database server for a test, in a temporary directory. */
import { type SpawnOptions, spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { exposedPorts } from '@mqlab/core/test/listening.ts';

const OUTPUT_CHARACTERS_MAX = 4000;

export function isOnPath(program: string): boolean {
  return pathOf(program) !== undefined;
}

export function pathOf(program: string): string | undefined {
  return (process.env.PATH ?? '')
    .split(delimiter)
    .map((directory) => join(directory, program))
    .find(existsSync);
}

/** Resolves when the server prints `ready`, with a function that stops it and deletes `directory`. */
export async function startServerProcess(
  [program, ...args]: readonly string[],
  ready: string,
  directory: string,
  options: SpawnOptions = {},
): Promise<() => Promise<void>> {
  const server = spawn(program!, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const exited = new Promise<void>((resolve) => server.once('close', () => resolve()));
  const stop = async (): Promise<void> => {
    // Some servers open further ports after they are ready.
    const exposed = exposedPorts([server.pid!]);
    server.kill('SIGKILL');
    await exited;
    rmSync(directory, { recursive: true, force: true });
    if (exposed.length > 0) throw new Error(`${program} listened outside loopback, on port ${exposed.join(', ')}`);
  };
  let output = '';
  await new Promise<void>((resolve, reject) => {
    for (const stream of [server.stdout, server.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        if ((output + text).includes(ready)) resolve();
        output = (output + text).slice(-OUTPUT_CHARACTERS_MAX);
      });
    }
    server.once('error', reject);
    void exited.then(() => reject(new Error(`${program} exited during startup:\n${output}`)));
  }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return stop;
}
