/** The lines at which the programs of a run call their context. Like remarks, they are no part of the history. */
import type { UserProcess } from './process.ts';

const SITES_MAX = 10_000;

export interface CallSite {
  readonly process: string;
  readonly method: string;
  /** The ids of the records among its arguments, or else its key or statement. */
  readonly subjects: readonly string[];
  /** In the lab file. */
  readonly line: number;
  /** The number of operations in the history by then. */
  readonly position: number;
}

export class CallSites {
  readonly list: CallSite[] = [];
  /** The latest call of each process. An idle loop repeats it very often. */
  readonly #latest = new Map<string, string>();

  add({ life, run }: UserProcess, method: string, given: readonly unknown[]): void {
    if (this.list.length === SITES_MAX) return;
    const position = run.recorder.operations.length;
    const ids = given.flat().flatMap((each) => (typeof Object(each).id === 'string' ? Object(each).id : []));
    const subjects = ids.length === 0 && typeof given[0] === 'string' ? [given[0]] : ids;
    const call = `${position} ${method} ${subjects}`;
    if (call === this.#latest.get(life.name)) return;
    this.#latest.set(life.name, call);
    const line = run.setup.program.lineIn(new Error());
    if (line !== undefined) this.list.push({ process: life.name, method, subjects, line, position });
  }
}
