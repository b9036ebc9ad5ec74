/**
 * Chooses the steps of a timeline that tell a failure's story.
 *
 * Invariant: a story ends with the last thing that happened. If it leaves out a write or a promise, it shows a gap.
 */
import type { Failure } from '../grade/run.ts';
import type { Happening } from '../sim/timeline.ts';

/** A number stands for so many omitted steps. */
export type Story = readonly (Happening | number)[];

const STEPS_MAX = 28;
const FAULTS: readonly Happening['kind'][] = ['kill', 'power', 'replace', 'isolate'];

export const isFault = ({ kind }: Happening): boolean => FAULTS.includes(kind);

export function storyOf(failure: Failure): Story {
  const blamed = new Set('records' in failure.reason ? failure.reason.records?.slice(0, 2) : []);
  const steps = merged(relevant(failure, blamed));
  if (steps.length <= STEPS_MAX) return steps;
  const rankOf = (step: Happening, at: number): number => {
    if (at >= steps.length - 6 || isFault(step)) return 4;
    if (step.records?.some((name) => blamed.has(name)) || ['role', 'heal'].includes(step.kind)) return 3;
    if (steps.slice(Math.max(0, at - 2), at + 6).some(isFault)) return 2;
    return at < 3 || at >= steps.length - 9 ? 1 : 0;
  };
  const ranked = steps.map((step, at) => ({ at, rank: rankOf(step, at) })).filter(({ rank }) => rank > 0);
  const kept = ranked.sort((a, b) => b.rank - a.rank || b.at - a.at).slice(0, STEPS_MAX);
  return kept
    .map(({ at }) => at)
    .sort((a, b) => a - b)
    .flatMap((at, index, all) => {
      const gap = at - (all[index - 1] ?? -1) - 1;
      return gap > 1 ? [gap, steps[at]!] : steps.slice(at - gap, at + 1);
    });
}

/** Drops reads, and the requests that showed nothing new, unless they are the failure. */
function relevant({ timeline, kind, reason }: Failure, blamed: ReadonlySet<string>): Happening[] {
  const isUnanswered = kind === 'no-reply' || reason instanceof Error;
  const calls = timeline.filter((step) => step.kind === 'call');
  const answered = new Set(calls.flatMap(({ request, reply }) => (reply === undefined ? [] : request)));
  const open = calls.filter(({ request }) => !answered.has(request));
  const lastCrash = timeline.findLastIndex(isFault);
  const queued = open.filter((call) => timeline.indexOf(call) > lastCrash);
  const last = timeline.at(-1)!;
  const shown = new Set(
    calls
      .filter((call) => {
        // Of several queued requests, the program has reached only the first.
        if (call.reply === undefined)
          return open.includes(call) && (!queued.includes(call) || (call === queued[0] && isUnanswered));
        return (
          !call.isRoutine ||
          (call === last && !isUnanswered) ||
          (call.request.type === 'route' && blamed.has(call.request.key))
        );
      })
      .map(({ request }) => request),
  );
  const readsFrom =
    kind === 'recovery-bytes' ? lastCrash : kind === 'fetch-bytes' ? timeline.indexOf(calls.at(-2)!) : timeline.length;
  return timeline.filter((step, at) =>
    step.kind === 'call' ? shown.has(step.request) : step.kind !== 'read' || at > readsFrom,
  );
}

/** Joins consecutive appends or reads of one file, and an append with the fsync that follows it. */
function merged(steps: readonly Happening[]): Happening[] {
  const result: Happening[] = [];
  for (const step of steps) {
    // The other nodes work while one waits for its fsync.
    const at =
      step.kind === 'fsync'
        ? result.findLastIndex((each) => !('node' in each) || each.node === step.node || each.kind === 'acknowledge')
        : result.length - 1;
    const before = result[at];
    const isOpen = (before?.kind === 'append' || before?.kind === 'read') && !before.isFlushed && before.bytes > 0;
    if (!isOpen || !('file' in step) || before.node !== step.node || before.file !== step.file) result.push(step);
    else if (step.kind === 'fsync' && before.kind === 'append') result[at] = { ...before, isFlushed: true };
    else if (step.kind === before.kind)
      result[at] = {
        ...before,
        bytes: before.bytes + step.bytes,
        records: [...(before.records ?? []), ...(step.records ?? [])],
      };
    else result.push(step);
  }
  return result;
}
