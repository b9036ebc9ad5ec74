/** Runs a program in the runtime without a cluster, on a clock that jumps to the next timer. */
import { setImmediate } from 'node:timers/promises';
import { Instance, Program, type Surroundings } from '../../user-lab/file/program.ts';
import { written } from '../../user-lab/test/lab-files.ts';

export type Files = Readonly<Record<string, string>>;

/** The files of a package with this `index.js`. */
export const packageOf = (index: string, others: Files = {}): Files =>
  Object.fromEntries(
    Object.entries({ 'index.js': index, ...others }).map(([name, text]) => [`node_modules/p/${name}`, text]),
  );

/** Loads the first file, and runs its timers. @returns Its output, each line after its time in milliseconds. */
export async function outputOf(files: Files, host: Partial<Surroundings> = {}): Promise<string[]> {
  const output: string[] = [];
  const timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  let nowMs = 0;
  const setTimer = (ms: number, callback: () => void) => {
    const timer = { atMs: nowMs + ms, callback };
    timers.add(timer);
    return { cancel: () => void timers.delete(timer) };
  };
  new Instance(new Program(written(files)), {
    name: 'c1',
    clock: { now: () => nowMs, monotonic: () => nowMs, setTimer, defer: (callback) => void setTimer(0, callback) },
    connect: () => new Promise(() => {}),
    random: () => 0.5,
    log: (text) => void output.push(`${nowMs} ${text}`),
    enter: (action) => action(),
    exit: () => {
      throw new Error('exit');
    },
    onTimer: () => () => {},
    ...host,
  }).load();
  for (;;) {
    await setImmediate();
    const [next] = [...timers].sort((a, b) => a.atMs - b.atMs);
    if (next === undefined) return output;
    timers.delete(next);
    nowMs = next.atMs;
    next.callback();
  }
}
