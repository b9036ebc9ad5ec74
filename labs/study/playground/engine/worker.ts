/**
 * The worker's entry point. It starts the program that the page names and forwards messages.
 *
 * The page sends one `Start` message and then the program's requests. It receives `{ ready: true }` once, `{ answer }`
 * for each message of the program, and `{ error }` for a failure.
 */
import { carry } from '@mqlab/core/ports/browser/carried-files.ts';
import { filePartOf, runnableLab } from '../../../kit/catalog/file-part.ts';
import type { Lab, Measure } from '../../../kit/lab.ts';
import type { Receive } from './program.ts';
import { PROGRAMS } from './programs.ts';

interface Start {
  readonly program: string;
  /** File contents by their path in the checkout. */
  readonly files: Readonly<Record<string, Uint8Array>>;
}

type WorkerMessage<Answer> = { readonly ready: true } | { readonly answer: Answer } | { readonly error: string };

interface WorkerScope {
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  postMessage(message: WorkerMessage<unknown>): void;
}

type LabModules = Readonly<Record<string, () => Promise<Measure>>>;

/** @param more The programs of modules that build on this one. */
export function work(labs: LabModules, more: typeof PROGRAMS): void {
  const programs = { ...PROGRAMS, ...more };
  const scope = globalThis as unknown as WorkerScope;
  const report = (error: unknown): void =>
    scope.postMessage({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  const loaded = new Map<string, Lab>();
  const loadLab = async (name: string): Promise<Lab> => {
    const load = labs[name];
    if (load === undefined) throw new Error(`Unknown lab ${name}; available: ${Object.keys(labs).join(', ')}`);
    if (!loaded.has(name)) loaded.set(name, runnableLab(name, filePartOf(`/labs/catalog/${name}`), await load()));
    return loaded.get(name)!;
  };
  const start = async ({ program, files }: Start): Promise<Receive<unknown>> => {
    const load = programs[program];
    if (load === undefined)
      throw new Error(`Unknown program ${program}; available: ${Object.keys(programs).join(', ')}`);
    carry(files);
    const receive = (await load()).start({ post: (answer) => scope.postMessage({ answer }), loadLab });
    scope.postMessage({ ready: true });
    return receive;
  };
  scope.onmessage = ({ data }) => {
    const started = start(data as Start);
    started.catch(report);
    scope.onmessage = ({ data: question }) => {
      // A failed start has already been reported.
      started
        .then(async (receive) => receive(question))
        .catch((error) => started.then(() => report(error)).catch(() => {}));
    };
  };
}
