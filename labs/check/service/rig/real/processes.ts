/**
 * Starts the user's commands, each in its own process group, and signals them together with their children.
 *
 * Invariant: no process outlives `close`. If mqlab itself is killed, `killOnExit` kills the groups.
 */

import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { Socket } from 'node:net';
import { killProgram, signalQuietly } from '@mqlab/bench/common/programs/kill.ts';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { familyIn, processTable } from '@mqlab/bench/common/programs/process-table.ts';
import { spawnProgram } from '@mqlab/bench/common/programs/start.ts';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { statOf } from '../../discovery/connections.ts';
import { CheckSetupError } from '../../result.ts';
import type * as machine from '../child.ts';
import type { CommandResult } from '../child.ts';
import { Origins } from './origins.ts';

const CLOCK_TICK_MS = 10;
const OUTPUT_CHARACTERS_MAX = 64 * 1024 * 1024;

export class Processes implements machine.Processes {
  readonly hasShell = platformHas('posix-shell');
  readonly #cwd: string;
  readonly #running = new Map<ChildProcess, Promise<void>>();
  readonly #origins = new Origins(() =>
    [...this.#running.keys()].flatMap(({ pid }) => (pid ? [pid, ...descendantsOf(pid)] : [])),
  );
  #isClosed = false;

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  start(command: string | readonly string[], env: NodeJS.ProcessEnv, cwd = this.#cwd): ChildProcess {
    if (this.#isClosed) throw new Error('The check has ended');
    const detached = platformHas('process-groups');
    const child = killOnExit(launch(command, { cwd, env, detached }), detached);
    const closed = new Promise<void>((resolve) => {
      child.on('error', () => {});
      child.once('close', () => {
        this.signal(child, 'SIGKILL');
        this.#running.delete(child);
        resolve();
      });
    });
    this.#running.set(child, closed);
    return child;
  }

  async run(
    command: string | readonly string[],
    env: NodeJS.ProcessEnv,
    timeoutMs: number,
    onStart?: (child: ChildProcess) => void,
  ): Promise<CommandResult> {
    const child = this.start(command, env);
    onStart?.(child);
    const output = { stdout: '', stderr: '' };
    child.stdin?.end();
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        if (output[name].length < OUTPUT_CHARACTERS_MAX) output[name] += text;
      });
    }
    const timer = setTimeout(() => this.kill(child), timeoutMs);
    await this.#running.get(child);
    clearTimeout(timer);
    return { exitCode: child.exitCode, ...output, isTruncated: output.stdout.length >= OUTPUT_CHARACTERS_MAX };
  }

  signal(child: ChildProcess, signal: NodeJS.Signals): void {
    const { pid } = child;
    if (pid === undefined || !this.#running.has(child)) return;
    if (!platformHas('process-groups')) {
      killProgram(child, signal);
      return;
    }
    const hasExited = child.exitCode !== null || child.signalCode !== null;
    for (const target of [-pid, ...(hasExited ? [] : straysOf(pid))]) signalQuietly(target, signal);
  }

  kill(child: ChildProcess): void {
    this.signal(child, 'SIGKILL');
    setTimeout(() => {
      for (const stream of child.stdio) stream?.destroy();
    }, 1000).unref();
  }

  originOf(socket: Socket, insidePid?: number): machine.Origin | undefined {
    return platformHas('proc') ? this.#origins.of(socket, insidePid) : undefined;
  }

  usageOf({ pid }: ChildProcess): machine.Usage {
    const usage = { cpuMs: 0, fileBytes: 0 };
    for (const each of pid === undefined || !platformHas('proc') ? [] : [pid, ...descendantsOf(pid)]) {
      // User and system time, also of the children that have exited.
      for (const ticks of statOf(each).slice(11, 15)) usage.cpuMs += CLOCK_TICK_MS * Number(ticks);
      for (const fd of attempt(() => readdirSync(`/proc/${each}/fd`)) ?? [])
        usage.fileBytes += attempt(() => statSync(`/proc/${each}/fd/${fd}`).size) ?? 0;
    }
    return usage;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const child of this.#running.keys()) this.kill(child);
    await Promise.all(this.#running.values());
  }
}

/** Empty without /proc. */
export function descendantsOf(pid: number): number[] {
  if (!platformHas('proc')) return [];
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((task) => readOrEmpty(`/proc/${pid}/task/${task}/children`));
    const children = lists.join(' ').match(/\d+/g) ?? [];
    return children.map(Number).flatMap((child) => [child, ...descendantsOf(child)]);
  } catch {
    return [];
  }
}

/** The descendants that have started their own process group, as `timeout` and some build tools do. */
function straysOf(pid: number): number[] {
  if (platformHas('proc')) return descendantsOf(pid).filter((each) => Number(statOf(each)[2]) !== pid);
  const table = processTable.listSync();
  const family = familyIn(table, pid);
  return table.filter((each) => family.includes(each.pid) && each.group !== pid).map((each) => each.pid);
}

/** Node.js reports a few errors of a start as an event, and throws the others. None is a fault of the service. */
function launch(command: string | readonly string[], options: SpawnOptions): ChildProcess {
  const [program = '', ...args] = typeof command === 'string' ? [command] : command;
  try {
    return spawnProgram(program, args, { ...options, shell: typeof command === 'string' });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new CheckSetupError(`Cannot start ${program}: ${code ?? message}`);
  }
}

function readOrEmpty(path: string): string {
  return attempt(() => readFileSync(path, 'latin1')) ?? '';
}
