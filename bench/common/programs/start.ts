/**
 * Finds and starts other people's programs. On Windows, many are batch files, such as `npm` and `mvn`, which Node.js
 * does not start by itself.
 */
import type * as node from 'node:child_process';
import crossSpawn from 'cross-spawn';
import which from 'which';

type Options = node.SpawnOptions | node.SpawnSyncOptions | undefined;

/** Like Node's `spawn`. End the process with `killProgram`, because it may be a shell around the program. */
export const spawnProgram = ((program: string, args: readonly string[], options?: node.SpawnOptions) =>
  crossSpawn(program, args, forPlatform(options))) as typeof node.spawn;

export const spawnProgramSync = ((program: string, args: readonly string[], options?: node.SpawnSyncOptions) => {
  const result = crossSpawn.sync(program, args, forPlatform(options));
  // The library reports success as null.
  return { ...result, error: result.error ?? undefined };
}) as typeof node.spawnSync;

/** The path of a program on the PATH, with the extension that Windows gives it. */
export function findProgram(name: string): string | undefined {
  return which.sync(name, { nothrow: true }) ?? undefined;
}

/**
 * Leaves the last of the variables whose names differ only in case. Windows takes them for one variable, and Node.js
 * would choose by alphabet. An inherited address could then win over the one that replaces it.
 */
export function caseInsensitive(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(new Map(Object.entries(env).map((entry) => [entry[0].toUpperCase(), entry])).values());
}

function forPlatform<T extends Options>(options: T): T {
  if (process.platform !== 'win32' || options?.env === undefined) return options;
  return { ...options, env: caseInsensitive(options.env) };
}
