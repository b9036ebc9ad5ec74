/**
 * The worker's own end: starts the program that the page names, and carries messages.
 *
 * The page sends one `Start`, then what the program understands; it gets `{ ready: true }` once, `{ answer }` for each message of the program, and `{ error }` with words for
 * whatever went wrong.
 */
import { carry } from '@mqlab/core/ports/browser/carried-files.ts';
import type { Lab } from '../../kit/lab.ts';
import type { Receive } from './program.ts';
import { PROGRAMS } from './programs.ts';

export interface Start {
  readonly program: string;
  /** By their paths, as in the checkout. */
  readonly files: Readonly<Record<string, Uint8Array>>;
}

export type Told<Answer> = { readonly ready: true } | { readonly answer: Answer } | { readonly error: string };

interface WorkerScope {
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  postMessage(message: Told<unknown>): void;
}

export type LabModules = Readonly<Record<string, () => Promise<{ readonly lab: Lab }>>>;

export function work(labs: LabModules): void {
  const scope = globalThis as unknown as WorkerScope;
  const tell = (error: unknown): void =>
    scope.postMessage({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  const loadLab = async (name: string): Promise<Lab> => {
    const load = labs[name];
    if (load === undefined) throw new Error(`no lab ${name} here; there are ${Object.keys(labs).join(', ')}`);
    return (await load()).lab;
  };
  const start = async ({ program, files }: Start): Promise<Receive<unknown>> => {
    const load = PROGRAMS[program];
    if (load === undefined) throw new Error(`no program ${program}; there are ${Object.keys(PROGRAMS).join(', ')}`);
    carry(files);
    const receive = (await load()).start({ post: (answer) => scope.postMessage({ answer }), loadLab });
    scope.postMessage({ ready: true });
    return receive;
  };
  scope.onmessage = ({ data }) => {
    const started = start(data as Start);
    started.catch(tell);
    scope.onmessage = ({ data: question }) => {
      // A program that did not start has said so.
      started
        .then(async (receive) => receive(question))
        .catch((error) => started.then(() => tell(error)).catch(() => {}));
    };
  };
}
