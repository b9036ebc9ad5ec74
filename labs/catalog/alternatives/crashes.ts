/** Kills a worker or its server with SIGKILL, and counts what a new worker then processes. */
import { fileURLToPath } from 'node:url';
import { startServer } from '@mqlab/bench/common/programs/start-server.ts';
import { printed } from '../../kit/recorded-lab.ts';
import { type Case, type Design, type Outcome, outcomeOf, type Persistence, type Results } from './results.ts';

export interface CrashableServer {
  readonly url: string;
  crashAndRestart(): Promise<void>;
}

export const LIMITS = { startMsMax: 120_000, stopMsMax: 10_000 } as const;
const SERVICE = fileURLToPath(new URL('./app/service.ts', import.meta.url));

/** All jobs are accepted, and the worker dies in the middle of one. */
export async function killWorkers(designs: readonly Design[], url: string): Promise<Results> {
  const results: Partial<Record<Case, Outcome>> = {};
  for (const design of designs) {
    for (const point of ['before', 'after'] as const) {
      const queue = [design, url, `${design}_${point}`];
      const first = await runUntil(/^paused$/, [...queue, 'send', 'work', point]);
      results[`${design}.${point}`] = outcomeIn([...first, ...(await runUntil(/^done$/, [...queue, 'work']))]);
    }
  }
  return results;
}

/** All jobs are accepted while no worker runs, and then the server dies. */
export async function killServer(
  designs: readonly Design[],
  { url, crashAndRestart }: CrashableServer,
  persistence: Persistence,
): Promise<Results> {
  const results: Partial<Record<Case, Outcome>> = {};
  for (const design of designs) {
    await runUntil(/^done$/, [design, url, design, 'send']);
    await crashAndRestart();
    results[`${design}.${persistence}`] = outcomeIn(await runUntil(/^done$/, [design, url, design, 'work']));
  }
  return results;
}

/** Kills the service when it has printed `line`, and returns its output. */
async function runUntil(line: RegExp, args: readonly string[]): Promise<readonly string[]> {
  const name = `The ${args[0]} service`;
  const service = await startServer({
    name,
    command: process.execPath,
    args: [SERVICE, ...args],
    ready: { line },
    ...LIMITS,
  });
  await service.kill();
  return service.output();
}

function outcomeIn(lines: readonly string[]): Outcome {
  return outcomeOf(printed(lines, 'effect').map(Number), printed(lines, 'stored').map(Number));
}
