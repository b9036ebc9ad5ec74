/** Rejects the arguments that a call of the context would ignore, because the program would not do what it says. */
import type { UserProcess } from './process.ts';

const NONE = 'flush initTransactions beginTransaction commitTransaction abortTransaction now'.split(' ');
const COMMITS = ['commit', 'commitAsync', 'sendOffsetsToTransaction'];
/** How many arguments a method has, if that is not one. The commits accept any number of records. */
const COUNTS: Readonly<Record<string, number>> = {
  ...Object.fromEntries(NONE.map((name) => [name, 0])),
  ...Object.fromEntries(COMMITS.map((name) => [name, Number.POSITIVE_INFINITY])),
  ...{ apply: 2, query: 2, script: 2, send: 3, set: 3, acknowledge: 2 },
};

/** Changes the methods of `calls` in place. */
export function strictly<Calls extends object>(process: UserProcess, calls: Calls, counts: typeof COUNTS = {}): Calls {
  const { run, life } = process;
  for (const [name, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(calls))) {
    if (typeof method !== 'function') continue;
    const count = counts[name] ?? COUNTS[name] ?? 1;
    Reflect.set(calls, name, (...all: unknown[]): unknown => {
      const given = meant(all, count === 0 || name === 'close');
      if (given.slice(count).some((each) => each !== undefined))
        process.instance.refuse(
          `${name}: expected ${count === 0 ? 'no' : `at most ${count}`} argument${count === 1 ? '' : 's'}, got ${given.length}`,
        );
      run.callSites?.add(life.name, run.setup.program, run.recorder, name, given);
      return method(...given);
    });
  }
  return calls;
}

/** A method can be the callback of an array's `map`. One that needs no argument can handle an error or a signal. */
function meant(given: unknown[], needsNone: boolean): unknown[] {
  const [first, index, array] = given;
  if (needsNone && (first instanceof Error || first === 'SIGTERM')) return [];
  return Array.isArray(array) && typeof index === 'number' && array[index] === first ? [first] : given;
}
