/** Compares the verdict of a check with the damage, and counts the outcomes. */
import type { Trial } from './trial.ts';

/** At most this share of the checks of correct services may be inconclusive. */
const INCONCLUSIVE_SHARE_MAX = 0.02;

/** An `expected` outcome is only counted, and a `notable` one is also printed. A `wrong` one fails the campaign. */
const SEVERITIES = {
  // Of a correct service
  pass: 'expected',
  warning: 'notable',
  inconclusive: 'notable',
  'false FAIL': 'wrong',
  'setup error': 'wrong',
  'damage without a bug': 'wrong',
  // Of a service with a bug
  'damaged, FAIL': 'expected',
  'damaged, warned': 'notable',
  'damaged, PASS': 'wrong',
  'not triggered': 'expected',
  'intact, FAIL': 'notable',
  'intact, no verdict': 'notable',
  // Of both
  error: 'wrong',
} as const;

export type Outcome = keyof typeof SEVERITIES;

const TRIGGERED: readonly Outcome[] = ['damaged, FAIL', 'damaged, warned', 'damaged, PASS'];
const WITH_BUG: readonly Outcome[] = [...TRIGGERED, 'not triggered', 'intact, FAIL', 'intact, no verdict', 'error'];

type Facts = Pick<Trial, 'verdict' | 'warnings' | 'damage'>;

/** A correct service has no avoidable duplicate, so that warning counts as a FAIL. */
export function outcomeWithoutBug({ verdict, warnings, damage }: Facts): Outcome {
  if (damage.length > 0) return 'damage without a bug';
  if (verdict === 'fail' || warnings.includes('avoidable-duplicate')) return 'false FAIL';
  if (verdict === 'setup-error') return 'setup error';
  return verdict === 'pass' && warnings.length > 0 ? 'warning' : verdict;
}

export function outcomeWithBug({ verdict, warnings, damage }: Facts): Outcome {
  if (verdict === 'error') return verdict;
  if (verdict === 'fail') return damage.length > 0 ? 'damaged, FAIL' : 'intact, FAIL';
  if (damage.length === 0) return verdict === 'pass' ? 'not triggered' : 'intact, no verdict';
  return verdict === 'pass' && warnings.length === 0 ? 'damaged, PASS' : 'damaged, warned';
}

export function isExpected(outcome: Outcome): boolean {
  return SEVERITIES[outcome] === 'expected';
}

export function isAcceptable(outcomes: readonly Outcome[]): boolean {
  if (outcomes.some((each) => SEVERITIES[each] === 'wrong')) return false;
  return countOf(outcomes, 'inconclusive') <= INCONCLUSIVE_SHARE_MAX * outcomes.length;
}

export function summaryOf(outcomes: readonly Outcome[]): string {
  const seen = (Object.keys(SEVERITIES) as Outcome[]).filter((each) => outcomes.includes(each));
  return seen.map((each) => `${countOf(outcomes, each)} ${each}`).join('; ');
}

/** One row for each bug, and one for the total. */
export function tableOf(byBug: ReadonlyMap<string, readonly Outcome[]>): string {
  const head = ['bug', 'cases', 'triggered', ...WITH_BUG];
  const rows = [...byBug, ['total', [...byBug.values()].flat()] as const]
    .filter(([, own]) => own.length > 0)
    .map(([bug, own]) => {
      const share = `${Math.round((100 * countOf(own, ...TRIGGERED)) / own.length)} %`;
      return [bug, own.length, share, ...WITH_BUG.map((each) => countOf(own, each))].map(String);
    });
  const width = Math.max(...rows.map(([bug]) => bug!.length));
  const pad = (cell: string, at: number): string => (at === 0 ? cell.padEnd(width) : cell.padStart(head[at]!.length));
  return [head, ...rows].map((cells) => cells.map(pad).join(' | ')).join('\n');
}

function countOf(outcomes: readonly Outcome[], ...wanted: readonly Outcome[]): number {
  return outcomes.filter((each) => wanted.includes(each)).length;
}
