/**
 * The librdkafka pattern: `kcat -G group topic | worker` with default auto-commit. The worker runs in this process.
 *
 * A kill ends kcat and the worker together, as stopping a container would.
 */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import type { Crew, Post } from './crew.ts';

export const KCAT = {
  id: 'kcat-pipe',
  short: 'kcat: pipe',
  title: 'kcat -G, piped to a worker',
  settings: 'defaults',
} as const;

export { kcatVersion } from '../../../kit/drivers/kcat-version.ts';

export function kcatArguments(bootstrap: string, topic: string, group: string): string[] {
  return ['-b', bootstrap, '-X', 'auto.offset.reset=earliest', '-q', '-u', '-f', '%o\n', '-G', group, topic];
}

export function startKcat(bootstrap: string, post: Post, workMs: number): Crew {
  const { topic, group } = post.duty;
  const child = spawn('kcat', kcatArguments(bootstrap, topic, group), {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  killOnExit(child);
  const queue: number[] = [];
  let isGoing = false;
  let isGone = false;
  const work = async (): Promise<void> => {
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, workMs));
      if (isGone || queue.length === 0) break;
      post.effects.add(queue.shift()!);
    }
    isGoing = false;
  };
  const begin = (): void => {
    if (isGoing || isGone) return;
    isGoing = true;
    void work();
  };
  let mayWork = false;
  createInterface({ input: child.stdout! }).on('line', (line) => {
    post.polled.add(Number(line));
    queue.push(Number(line));
    if (mayWork) begin();
  });
  child.once('exit', () => {
    post.hasEnded = true;
  });
  return {
    posts: [post],
    child,
    go: () => {
      mayWork = true;
      begin();
    },
    end: () => {
      // The signal goes to the whole pipeline, including the worker.
      isGone = true;
      child.kill('SIGTERM');
    },
    kill: () => {
      isGone = true;
      child.kill('SIGKILL');
    },
  };
}
