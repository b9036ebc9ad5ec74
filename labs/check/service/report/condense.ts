/**
 * Makes a story short: retries and cycles become one step, the middle is left out, and a repeated subject becomes a
 * pronoun.
 *
 * Invariant: a story has the same steps in every language, because they are compared in one.
 */
import type { StoryLine } from '../result.ts';
import { type Line, lineOf, type Step } from './story-line.ts';
import { Voice } from './voice.ts';

const STEPS_MAX = 20;
const LAST_STEPS = 5;
/** The lengths of a cycle, such as a delivery, a failed call and a requeue. Two steps that alternate are runs. */
const CYCLE_LENGTHS = [3, 4, 5];

/** Equal steps in a row. */
interface Run {
  readonly step: Step;
  /** For comparisons. */
  readonly line: Line;
  count: number;
}

/** Stands for further rounds of the `length` runs before it. */
interface Cycle {
  readonly length: number;
  readonly rounds: number;
}

type Item = Run | Cycle;

export function condensed(steps: readonly Step[], voice: Voice): StoryLine[] {
  const { grammar } = voice.phrases;
  const runs = collapsed(steps);
  const note = (text: string): Line => ({ text, from: '', label: text, isFault: false });
  const lines = shortened(folded(runs)).map((each): Line => {
    if (typeof each === 'number') return note(grammar.omitted(each));
    if (isCycle(each)) return note(grammar.cycle(each.length, each.rounds));
    const line = lineOf(each.step, voice);
    const isContinued = runs.find((run) => run.line.text === each.line.text) !== each;
    const times = each.count;
    return times === 1 ? line : { ...line, text: grammar.repeated(line.text, times, isContinued), times };
  });
  return lines.map((line, at) => {
    const { text, from, label, isFault, times } = line;
    const lanes = line.lanes ?? line;
    const before = lines[at - 1];
    const canShorten = before?.from === from && hasSubject(before) && hasSubject(line);
    return {
      text: canShorten ? grammar.withPronoun(text.slice(from.length)) : grammar.sentence(text),
      from: grammar.lane(lanes.from),
      ...(lanes.to === undefined ? {} : { to: grammar.lane(lanes.to) }),
      label,
      isFault,
      ...(times === undefined ? {} : { times }),
    };
  });
}

function hasSubject({ text, from, isForeign }: Line): boolean {
  return !isForeign && from !== '' && text.startsWith(from) && /^[ \p{Script=Han}]/u.test(text.slice(from.length));
}

function collapsed(steps: readonly Step[]): Run[] {
  const plain = new Voice();
  const lines = steps.map((step) => lineOf(step, plain));
  const runs: Run[] = [];
  for (const [at, line] of lines.entries()) {
    const last = runs.at(-1);
    // Two steps that alternate are merged only if both repeat. Otherwise the order would change.
    const alternates = last !== undefined && lines[at + 1]?.text === last.line.text;
    const same = runs
      .slice(alternates ? -2 : -1)
      .find((each) => each.line.text === line.text && !line.isFault && !runs.at(-1)!.line.isFault);
    if (same === undefined) runs.push({ step: steps[at]!, line, count: 1 });
    else same.count++;
  }
  return runs;
}

function isCycle(item: Item): item is Cycle {
  return 'rounds' in item;
}

function folded(runs: readonly Run[]): Item[] {
  const items: Item[] = [];
  let at = 0;
  while (at < runs.length) {
    const cycle = CYCLE_LENGTHS.map((length) => cycleAt(runs, at, length)).find(({ rounds }) => rounds > 0);
    items.push(...(cycle === undefined ? [runs[at]!] : [...runs.slice(at, at + cycle.length), cycle]));
    at += cycle === undefined ? 1 : cycle.length * (1 + cycle.rounds);
  }
  return items;
}

function cycleAt(runs: readonly Run[], start: number, length: number): Cycle {
  const repeats = ({ line, count }: Run, earlier: Run): boolean =>
    !line.isFault && line.text === earlier.line.text && count === earlier.count;
  let end = start + length;
  while (end < runs.length && repeats(runs[end]!, runs[end - length]!)) end++;
  return { length, rounds: Math.floor((end - start) / length) - 1 };
}

/**
 * Keeps the first steps, the last ones, and the first fault of each kind with the step before it. A cycle is kept only
 * together with the steps that it repeats. A number stands for that many steps.
 */
function shortened(items: readonly Item[]): readonly (Item | number)[] {
  if (items.length <= STEPS_MAX) return items;
  const faults = items.map((each) => (!isCycle(each) && each.line.isFault ? each.line.label : undefined));
  const isFirstFault = (at: number): boolean => faults[at] !== undefined && at === faults.indexOf(faults[at]);
  const isWanted = (at: number): boolean =>
    at < STEPS_MAX - LAST_STEPS - 1 || at >= items.length - LAST_STEPS || isFirstFault(at) || isFirstFault(at + 1);
  const repeated = items.flatMap((each, at) =>
    isCycle(each) && isWanted(at) ? Array.from({ length: each.length }, (_, back) => at - 1 - back) : [],
  );
  const kept = [...items.keys()].filter((at) => isWanted(at) || repeated.includes(at));
  return kept.flatMap((at, index): (Item | number)[] => {
    const omitted = items.slice((kept[index - 1] ?? -1) + 1, at);
    const count = omitted.reduce((sum, each) => sum + (isCycle(each) ? each.length * each.rounds : 1), 0);
    return [...(omitted.length < 2 ? omitted : [count]), items[at]!];
  });
}
