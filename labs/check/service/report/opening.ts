/** What follows the verdict at the top of every result: what to do, and where the coverage has gaps. */

import type { ServiceResult, TriedFault } from '../result.ts';
import { counted } from '../text/words.ts';
import { nextStep } from './acceptance.ts';
import { isNarrowed, kindOf, kindsText } from './fault-words.ts';
import { stepAfterRepeats } from './remedies.ts';
import { scopeLine } from './wording.ts';

const ALSO = { lost: 'It also lost messages', stuck: 'It also got stuck' };

/** Besides the fixes of violations and warnings, and the reason of an inconclusive verdict. */
export function whatToDo(result: ServiceResult): string | undefined {
  const { verdict, violations, warnings, profile, reasonId } = result;
  if (violations.length > 0) return nextStep(result);
  if (reasonId === 'interrupt')
    return 'For a verdict, run the check to its end. --profile quick and --jobs shorten it.';
  if (verdict === 'inconclusive') return undefined;
  const warned = result.runs.filter(({ outcome }) => outcome === 'warning');
  const parked = result.deadLetters - result.badDeadLetters;
  const steps = [
    warned.length > 0 && `The guarantee did not hold under ${kindsOf(warned)}, which is only a warning.`,
    warnings.length > 0 && `Fix or accept the ${warnings.length === 1 ? 'warning' : 'warnings'}.`,
    parked > 0 &&
      `${counted(parked, 'valid message')} went to a dead-letter queue. Make sure that you replay dead letters, or retry transient errors for longer.`,
    stepAfterRepeats(result.effects),
    result.isReplay && 'A replay tries one fault. Run the check again without --replay.',
    verdict === 'pass' && profile === 'quick' && 'Run the default profile before a merge.',
  ];
  const hasAccepted = result.accepted?.some(({ status }) => status === 'occurred');
  return (
    steps.filter(Boolean).join(' ') ||
    (hasAccepted ? 'The check found only what you have accepted.' : 'The check found nothing to fix.')
  );
}

/** After a violation, the faults that were left are no gap: they could not change the verdict. */
export function gapLines(result: ServiceResult): string[] {
  const { runs, violations, gaps, excludedKinds = [], shard } = result;
  if (violations.length > 0) return [...gaps, ...(shard === undefined ? [] : [scopeLine(result)!])];
  const untried = runs.filter(({ outcome }) => outcome === 'untried');
  const unreached = untried.filter(({ reason }) => reason !== undefined);
  const left = untried.filter(({ reason }) => reason === undefined);
  const lines = [
    left.length > 0 && `The search ended before ${counted(left.length, 'fault')}: ${kindsOf(left)}.`,
    ...gaps,
    unreached.length > 0 &&
      `${counted(unreached.length, 'fault')} could not be tried: ${kindsOf(unreached)}. The report has the reasons.`,
    excludedKinds.length > 0 && selectionLine(result),
    scopeLine(result),
  ];
  return lines.filter((line) => typeof line === 'string');
}

/** It names the shorter of the two lists. */
function selectionLine(result: ServiceResult): string {
  const { runs, excludedKinds = [] } = result;
  return runs.length > 0 && isNarrowed(result)
    ? `--faults left out most kinds. The check had only ${kindsOf(runs)}.`
    : `--faults left out ${kindsText(excludedKinds)}.`;
}

function kindsOf(runs: readonly TriedFault[]): string {
  return kindsText(runs.map(({ kind }) => kind));
}

/** The other kinds of fault that broke a guarantee. The stories do not cover them, and they may need another fix. */
export function alsoLines({ violations, runs }: ServiceResult): string[] {
  if (violations.length === 0) return [];
  const named = new Set(violations.map(({ fault }) => kindOf(fault)));
  const lines = Object.entries(ALSO).flatMap(([kind, start]) => {
    const own = violations.filter((each) => each.kind === kind);
    const others = own
      .flatMap(({ seenUnder = [] }) => seenUnder.flatMap(({ faults }) => faults))
      .filter((under) => under !== 'none' && own.every(({ fault }) => kindOf(fault) !== under));
    for (const under of others) named.add(under);
    return others.length === 0 ? [] : `${start} under ${kindsText(others)}.`;
  });
  const failed = runs.filter(({ outcome, kind }) => outcome === 'fail' && !named.has(kind));
  return failed.length === 0 ? lines : [...lines, `It also failed under ${kindsOf(failed)}.`];
}
