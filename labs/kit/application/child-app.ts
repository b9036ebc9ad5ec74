/** Runs an incarnation as a real child process, which `Members` then controls with signals. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { requestShutdown } from '@mqlab/core/local-cluster/lifeline.ts';
import { platformHas, platformLacks } from '@mqlab/core/ports/real/platform.ts';
import type { Life } from './life.ts';

const LOG_CHARACTERS_MAX = 4000;

/**
 * Call it from `main`, before any `await`.
 *
 * @param args The arguments of Node.
 * @param onExit Records the last events of the process. It runs before the supervisor records a crash.
 * @throws Error if the process fails, unless the supervisor killed it.
 */
export async function runChild(life: Life, args: readonly string[], onExit: () => void): Promise<void> {
  const child = killOnExit(spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'pipe'] }));
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => {
    log = (log + chunk.toString()).slice(-LOG_CHARACTERS_MAX);
  });
  const exited = once(child, 'close').finally(onExit);
  life.onStop = () => requestShutdown(child.stdin);
  life.child = {
    kill: async () => {
      child.kill('SIGKILL');
      await Promise.allSettled([exited]);
    },
    pause: () => {
      const reason = platformLacks('pause-signals');
      if (reason !== null) throw new Error(`Cannot pause ${life.name}: ${reason}`);
      child.kill('SIGSTOP');
    },
    resume: () => {
      if (platformHas('pause-signals')) child.kill('SIGCONT');
    },
  };
  if (life.isStopping) life.onStop();
  const [code, signal] = await exited;
  if (code !== 0 && life.isCurrent) throw new Error(`${life.name} exited with ${signal ?? `code ${code}`}\n${log}`);
}
