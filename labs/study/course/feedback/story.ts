/**
 * Chooses the steps of a timeline that tell a failure's story.
 *
 * Invariant: a story ends with the last thing that happened. If it leaves out a write or a promise, it shows a gap.
 */

import type { Failure } from '../grade/run.ts';
import type { Request } from '../host/protocol.ts';
import { SINCE } from '../host/stages.ts';
import type { Happening } from '../sim/timeline.ts';
import { decisiveMessages, withFate } from './story-messages.ts';

/** A number stands for so many omitted steps. */
export type Story = readonly (Happening | number)[];

const STEPS_MAX = { node: 28, cluster: 40 };
const FAULTS: readonly Happening['kind'][] = ['kill', 'power', 'replace', 'isolate', 'hold'];

export const isFault = ({ kind }: Happening): boolean => FAULTS.includes(kind);

export function storyOf(failure: Failure): Story {
  return chosenSteps(failure).map((step) => (typeof step === 'number' ? step : withFate(step, failure)));
}

function chosenSteps(failure: Failure): Story {
  const stepsMax = failure.plan.stage < SINCE.replication ? STEPS_MAX.node : STEPS_MAX.cluster;
  const blamed = new Set('records' in failure.reason ? failure.reason.records?.slice(0, 2) : []);
  const decisive = decisiveMessages(failure);
  const steps = merged(relevant(failure, blamed, decisive));
  if (steps.length <= stepsMax) return steps;
  const rankOf = (step: Happening, at: number): number => {
    const isBlamed = step.records?.some((name) => blamed.has(name));
    if (at >= steps.length - 3 || isFault(step) || decisive.has(step) || ['role', 'heal'].includes(step.kind)) return 5;
    if (isBlamed && !('reply' in step && Object(step.reply).error)) return 4;
    if (at >= steps.length - 6 || step.kind === 'truncate') return 3;
    if (step.kind === 'produce' && steps.length < 2 * stepsMax) return 3;
    if (steps.slice(Math.max(0, at - 2), at + 6).some(isFault)) return 2;
    return at < 3 || at >= steps.length - 9 ? 1 : 0;
  };
  const ranked = steps.map((step, at) => ({ at, rank: rankOf(step, at) })).filter(({ rank }) => rank > 0);
  const kept = ranked.sort((a, b) => b.rank - a.rank || b.at - a.at).slice(0, stepsMax);
  return kept
    .map(({ at }) => at)
    .sort((a, b) => a - b)
    .flatMap((at, index, all) => {
      const gap = at - (all[index - 1] ?? -1) - 1;
      return gap > 1 ? [gap, steps[at]!] : steps.slice(at - gap, at + 1);
    });
}

/** Drops the commands and messages that change nothing. */
function relevant(failure: Failure, blamed: ReadonlySet<string>, decisive: ReadonlySet<Happening>): Happening[] {
  const { timeline, kind } = failure;
  const requests = relevantRequests(failure, blamed);
  return timeline.filter((step) => {
    if (step.kind === 'call') return requests.has(step.request);
    if (step.kind === 'message') return step.hasEffect || decisive.has(step);
    if (step.kind === 'fsync') return !step.isRedundant || kind === 'latency';
    return step.kind !== 'read';
  });
}

/** Apart from produce: those that showed something new, those that a fault interrupted, and the one that failed. */
function relevantRequests({ timeline, kind, reason }: Failure, blamed: ReadonlySet<string>): Set<Request | undefined> {
  const relevant = new Set<Request | undefined>();
  const open = new Set<Request>();
  let lastAnswered: Request | undefined;
  for (const step of timeline) {
    if (isFault(step)) {
      for (const request of open) relevant.add(request);
      open.clear();
    }
    if (step.kind === 'acknowledge') lastAnswered = undefined;
    if (step.kind !== 'call') continue;
    const { request, reply, isRoutine } = step;
    open.add(request);
    if (reply === undefined) continue;
    open.delete(request);
    lastAnswered = request;
    if (!isRoutine || (request.type === 'route' && blamed.has(request.key))) relevant.add(request);
  }
  // Of several queued requests, the program has reached only the first.
  relevant.add(kind === 'no-reply' || reason instanceof Error ? [...open][0] : lastAnswered);
  return relevant;
}

function merged(steps: readonly Happening[]): Happening[] {
  const result: Happening[] = [];
  for (const step of steps) {
    // The other nodes work while one waits for its fsync.
    const isConcurrent = (each: Happening): boolean =>
      step.kind === 'fsync' && ('file' in each || each.kind === 'message') && each.node !== step.node;
    const at = result.findLastIndex((each) => !isConcurrent(each));
    const both = at < 0 ? undefined : joined(result[at]!, step);
    if (both === undefined) result.push(step);
    else result[at] = both;
  }
  return result;
}

/** One step that says the same as these two, if there is one. */
function joined(a: Happening, b: Happening): Happening | undefined {
  if (!('node' in a && 'node' in b) || a.node !== b.node) return undefined;
  const records = [...(a.records ?? []), ...(b.records ?? [])];
  const numberOf = (name: string | undefined): number => Number(name?.slice(1));
  const continues = numberOf(a.records?.at(-1)) + 1 === numberOf(b.records?.[0]);
  if (a.kind === 'produce' && b.kind === 'produce') {
    const isAlike = a.request.producer === b.request.producer && a.request.partition === b.request.partition;
    if (continues && isAlike && a.isRetry === b.isRetry && !a.isLost)
      return { ...a, records, requests: (a.requests ?? 1) + 1 };
  }
  if (
    a.kind === 'acknowledge' &&
    b.kind === 'acknowledge' &&
    a.reply.error === undefined &&
    b.reply.error === undefined
  ) {
    if (continues && a.isLost === b.isLost && a.reply.offset + a.records!.length === b.reply.offset)
      return { ...a, records };
  }
  if (a.kind === 'truncate' && b.kind === 'fsync' && a.file === b.file) return { ...a, isFlushed: true };
  if (a.kind === 'append' && 'file' in b && a.file === b.file && !a.isFlushed && a.bytes > 0) {
    if (b.kind === a.kind) return { ...a, records, bytes: a.bytes + b.bytes };
    if (b.kind === 'fsync') return { ...a, isFlushed: true };
  }
  return undefined;
}
