/** A fault that hit a rejected order has not tested what an accepted one does. Says what that leaves of the coverage. */
import type { Search } from '../../faults/profile.ts';
import { withoutColumns } from '../../judge/columns.ts';
import { coverageOf } from '../../judge/coverage.ts';
import { scenarioOf } from '../../judge/history.ts';
import { faultName } from '../../plan/fault.ts';
import type { Attempted } from '../../plan/plan.ts';
import type { OtherOutcomes } from '../../result.ts';
import { MORE_DATA } from '../../rig/accounts.ts';
import type { Message } from '../../rig/messages.ts';
import type { Rig } from '../../rig/rig.ts';
import { atomicNames, isOnMainPath, tableOf } from '../../run/atomic-writes.ts';
import { marksText, refusalOf } from '../../run/marks.ts';
import type { Run } from '../../run/run.ts';
import { firstOf } from '../../text/words.ts';
import { omittedBy } from './learn.ts';

const SHOWN_MAX = 3;

/** By the name of a fault: the messages that it may have hit. */
export type Hits = Map<string, readonly Message[]>;

export function hitIn({ batch, history }: Run): readonly Message[] {
  const target = batch.find(({ id }) => id === scenarioOf(history).target);
  return target === undefined ? batch : [target];
}

export interface Bypassed {
  readonly text: string;
  /** The other faults are not enough for a pass. */
  readonly isDecisive: boolean;
  /** By the name of a fault: why it does not count as tried. */
  readonly reasons: ReadonlyMap<string, string>;
}

export function bypassedIn(
  jobs: readonly { readonly rig: Rig; readonly hits: Hits }[],
  faults: readonly Attempted[],
): Bypassed | undefined {
  const bypassed = new Map<string, string[]>();
  for (const { rig, hits } of jobs) {
    const atomic = atomicNames(rig).filter((name) => isOnMainPath(rig, tableOf(rig, name) ?? ''));
    const omittedIn = (message: Message): string[] => {
      const outcome = rig.outcomes.firstOf(message);
      const unchanged = atomic.filter(
        (name) => !rig.conversation.transactions.hasChanged(message, tableOf(rig, name)!),
      );
      return [...(outcome === undefined ? [] : omittedBy(rig, outcome)), ...unchanged];
    };
    for (const [name, messages] of hits) {
      const valid = messages.filter(({ isPoison, deadLetter }) => !isPoison && deadLetter === undefined);
      const isDecided = (each: Message): boolean => !rig.settings.isBrief && rig.outcomes.firstOf(each) !== undefined;
      if (valid.length > 0 && valid.every((each) => isDecided(each) || omittedIn(each).length > 0))
        bypassed.set(name, omittedIn(valid[0]!));
    }
  }
  if (bypassed.size === 0) return undefined;
  const rest = coverageOf(
    faults.map((each) => (bypassed.has(faultName(each.fault)) ? { ...each, outcome: 'untried' } : each)),
  );
  const omitted = withoutColumns([...new Set([...bypassed.values()].flat())]);
  const names = omitted.length > SHOWN_MAX ? firstOf(omitted) : omitted.join(', ');
  const [reason, what] =
    names === ''
      ? ['It hit only messages with another outcome.', 'the usual outcome, because later messages had another']
      : [
          `It hit only messages for which the service skips ${names}.`,
          `the write to ${names}, because the service skipped it for later messages`,
        ];
  return {
    text: `${rest.tried === 0 ? 'No fault' : `Only ${rest.tried} of ${rest.total} faults`} tested ${what}, even without a fault. ${MORE_DATA}`,
    isDecisive: rest.gap !== null,
    reasons: new Map([...bypassed.keys()].map((name) => [name, reason])),
  };
}

/** A message whose entry a job has changed since was processed like the reference, and does not count. */
export function otherOutcomesOf(jobs: readonly Search[]): OtherOutcomes | undefined {
  const all = jobs.flatMap(({ rig, feed }) =>
    feed.sent.filter(({ isPoison }) => !isPoison).map((each) => rig.outcomes.firstOf(each)),
  );
  const others = all.filter((each) => each !== undefined);
  const marks = [...new Set([...new Set(others)].map(marksText))];
  return others.length === 0 ? undefined : { messages: others.length, total: all.length, marks };
}

/** Why the check is inconclusive, if most messages had another outcome. */
export function majorityGapOf(jobs: readonly Search[]): string | null {
  const { messages = 0, total = 0 } = otherOutcomesOf(jobs) ?? {};
  if (2 * messages <= total || jobs[0]!.rig.settings.isBrief) return null;
  return `Most messages (${messages} of ${total}) had another outcome, so the check tested little. ${MORE_DATA}`;
}

/** The other gaps that a business rule leaves. */
export function ruleGapsOf(rig: Rig): string[] {
  const atomic = atomicNames(rig);
  // An earlier check may have used up the stock.
  const last = [...rig.outcomes.reference.keys()].at(-1);
  const refusal = last && refusalOf(rig, last);
  return [
    atomic.length > 0 &&
      `No amount was expected in ${firstOf(atomic)}. mqlab checked only that each message wrote there in the transaction that recorded its id.`,
    refusal !== undefined &&
      `Messages ended with ${refusal} before the first fault, so the faults may have missed the main path. ${MORE_DATA}`,
  ].filter((each) => each !== false);
}

/** For the progress output: the rest of the check may test less than the user expects. */
export function bypassNoticeOf(rig: Rig): string | undefined {
  const outcome = rig.outcomes.known.find((each) => !each.isLater && omittedBy(rig, each).length > 0);
  if (outcome === undefined) return undefined;
  const what = `${marksText(outcome)}, and skip ${firstOf(withoutColumns(omittedBy(rig, outcome)))}`;
  return `Even without a fault, messages now end with ${rig.masks.text(what)}. The check continues. ${MORE_DATA}`;
}

/** What the controls have added to the reference. */
export function outcomeLines({ outcomes: { known }, masks }: Rig): string[] {
  const lines = known.map((each) => {
    const gone = withoutColumns([...each.times.keys()].map(({ name, flag }) => name ?? flag));
    if (each.hasWritten) return `The service later deletes the entries of a message from ${firstOf(gone)}.`;
    return `Without a fault, a message can ${each.isLater ? 'later' : 'also'} end with ${masks.text(marksText(each))}, as ${each.example.id} did. mqlab accepts that outcome${each.isLater ? '' : ', unless a fault causes it'}.`;
  });
  const more = lines.length - SHOWN_MAX;
  return more > 1 ? [...lines.slice(0, SHOWN_MAX), `mqlab accepts ${more} more such outcomes.`] : lines;
}
