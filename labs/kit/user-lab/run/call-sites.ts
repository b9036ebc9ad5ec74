/** The lines at which the programs of a run call their context. Like remarks, they are no part of the history. */
import type { History } from '../../history/history.ts';
import type { Program } from '../file/program.ts';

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

  add(process: string, program: Program, history: History, method: string, given: readonly unknown[]): void {
    if (this.list.length === SITES_MAX) return;
    const position = history.operations.length;
    const ids = given.flat().flatMap((each) => (typeof Object(each).id === 'string' ? Object(each).id : []));
    const subjects = ids.length === 0 && typeof given[0] === 'string' ? [given[0]] : ids;
    const call = `${position} ${method} ${subjects}`;
    if (call === this.#latest.get(process)) return;
    this.#latest.set(process, call);
    const line = program.lineIn(new Error());
    if (line !== undefined) this.list.push({ process, method, subjects, line, position });
  }
}
