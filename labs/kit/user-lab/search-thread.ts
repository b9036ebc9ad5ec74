/**
 * Runs a search in a thread that can be ended. A loop in the user's own files stops itself (`file/program.ts`), but a
 * regular expression or a package cannot.
 */
import { Worker } from 'node:worker_threads';
import { LabFileError } from './file/lab-error.ts';
import { shown } from './file/program.ts';
import type { SearchSettings, SideResult } from './search.ts';
import type { SearchMessage, SearchTask } from './search-worker.ts';

/** One simulated run usually takes a few hundredths of a second. */
const RUN_MS_MAX = 60_000;

export function searchInThread(
  task: SearchTask,
  onRun: NonNullable<SearchSettings['onRun']>,
  runMsMax = RUN_MS_MAX,
): Promise<SideResult> {
  const { promise, resolve, reject } = Promise.withResolvers<SideResult>();
  const refuse = (reason: string): void => reject(new LabFileError(`${shown(task.path)}: ${task.side} ${reason}`));
  const timer = setTimeout(() => refuse(`hangs: one simulated run took more than ${runMsMax / 1000} s`), runMsMax);
  const worker = new Worker(new URL('./search-worker.ts', import.meta.url), { workerData: task });
  let failure: Error | undefined;
  worker.on('message', (message: SearchMessage) => {
    timer.refresh();
    if ('result' in message) resolve(message.result);
    else onRun(...message.run);
  });
  worker.on('error', (error: Error) => {
    failure = error;
  });
  // All messages arrive before this event, so the caller knows which run failed.
  worker.on('exit', () => (failure === undefined ? refuse('ended its thread') : reject(failure)));
  return promise.finally(() => {
    clearTimeout(timer);
    void worker.terminate();
  });
}
