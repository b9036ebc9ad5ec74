/** The thread that searches one application of a user's lab. `search-thread.ts` starts it. */
import { parentPort, workerData } from 'node:worker_threads';
import type { ParameterValues } from '../parameters/parameter.ts';
import type { InputRecord } from '../records-file/input.ts';
import { type Side, setupOf } from './file/definition.ts';
import { Program } from './file/program.ts';
import { type SearchSettings, type SideResult, searchSide } from './search.ts';

export interface SearchTask extends Omit<SearchSettings, 'onRun'> {
  readonly path: string;
  readonly side: Side;
  readonly parameters: ParameterValues;
  readonly input?: readonly InputRecord[];
}

export type SearchMessage =
  | { readonly run: Parameters<NonNullable<SearchSettings['onRun']>> }
  | { readonly result: SideResult };

const task = workerData as SearchTask;
const post = (message: SearchMessage): void => parentPort!.postMessage(message);
const setup = setupOf(new Program(task.path), task.parameters, task.input);
post({ result: await searchSide(setup, task.side, { ...task, onRun: (...run) => post({ run }) }) });
