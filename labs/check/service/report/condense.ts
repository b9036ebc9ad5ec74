/**
 * Makes a story short: retries become one step, the middle is left out, and a repeated subject becomes a pronoun.
 *
 * Invariant: a story has the same steps in every language, because they are compared in one.
 */
import type { StoryLine } from '../result.ts';
import { type Line, lineOf, type Step } from './story-line.ts';
import { Voice } from './voice.ts';

const STEPS_MAX = 20;
const LAST_STEPS = 5;

/** Equal steps in a row. */
interface Run {
  readonly step: Step;
  /** For comparisons. */
  readonly line: Line;
  count: number;
}

export function condensed(steps: readonly Step[], voice: Voice): StoryLine[] {
  const { grammar } = voice.phrases;
  const runs = collapsed(steps);
  const lines = shortened(runs).map((each): Line => {
    if (typeof each === 'number')
      return { text: grammar.omitted(each), from: '', label: grammar.omitted(each), isFault: false };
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

/**
 * Keeps the first steps, the last ones, and the first fault of each kind with the step before it. A number stands for
 * that many steps.
 */
function shortened(runs: readonly Run[]): readonly (Run | number)[] {
  if (runs.length <= STEPS_MAX) return runs;
  const isFirstFault = (at: number): boolean =>
    runs[at]?.line.isFault === true && at === runs.findIndex(({ line }) => line.label === runs[at]!.line.label);
  const kept = [...runs.keys()].filter(
    (at) =>
      at < STEPS_MAX - LAST_STEPS - 1 || at >= runs.length - LAST_STEPS || isFirstFault(at) || isFirstFault(at + 1),
  );
  return kept.flatMap((at, index): (Run | number)[] => {
    const omitted = at - (kept[index - 1] ?? -1) - 1;
    return omitted < 2 ? runs.slice(at - omitted, at + 1) : [omitted, runs[at]!];
  });
}
