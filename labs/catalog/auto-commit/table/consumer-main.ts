/**
 * A consumer process for the truth table. It runs all patterns of one library, each with its own topic and group.
 *
 * It prints `polled`, `effect` and `ended` lines. Processing starts on `go` from stdin, so that one SIGKILL hits all
 * patterns alike. `end` on stdin acts as SIGTERM.
 */
import { createInterface } from 'node:readline';
import type { ClientName } from '../../../kit/drivers/driver.ts';
import { type WayWorker, waysOf } from './ways.ts';

export interface Duty {
  /** The id of the pattern. */
  readonly way: string;
  readonly topic: string;
  readonly group: string;
}

export interface MainSettings {
  readonly bootstrap: string;
  readonly client: ClientName;
  readonly workMs: number;
  readonly intervalMs: number;
  readonly duties: readonly Duty[];
}

export type Told =
  | { readonly type: 'polled' | 'effect'; readonly topic: string; readonly offsets: readonly number[] }
  | { readonly type: 'ended'; readonly topic: string };

const settings = JSON.parse(process.argv[2]!) as MainSettings;
const tell = (line: Told): void => void process.stdout.write(`${JSON.stringify(line)}\n`);
const go = Promise.withResolvers<void>();
const end = Promise.withResolvers<void>();
let isEnd = false;
createInterface({ input: process.stdin }).on('line', (line) => {
  if (line === 'go') go.resolve();
  if (line !== 'end') return;
  isEnd = true;
  end.resolve();
});

const ways = await waysOf(settings.client);
for (const { way, topic, group } of settings.duties) {
  let hasEnded = false;
  const worker: WayWorker = {
    get isStopping() {
      return isEnd;
    },
    polled: (records) => {
      if (records.length > 0) tell({ type: 'polled', topic, offsets: records.map(({ offset }) => offset) });
    },
    work: async ({ offset }) => {
      await go.promise;
      await new Promise((resolve) => setTimeout(resolve, settings.workMs));
      // An application that has ended behaves like an exited process.
      if (hasEnded) return new Promise(() => {});
      tell({ type: 'effect', topic, offsets: [offset] });
    },
  };
  void ways[way]!({ ...settings, topic, group }, worker, end.promise).then(() => {
    hasEnded = true;
    tell({ type: 'ended', topic });
  });
}
