/** Compares the verdict of a check with the damage, and counts the outcomes. */
import type { Trial } from './trial.ts';

/** At most this share of the checks of correct services without a business rule may be inconclusive. */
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
  'damaged, no verdict': 'notable',
  'damaged, PASS': 'wrong',
  'stuck, FAIL': 'expected',
  'stuck, no verdict': 'wrong',
  'stuck, PASS': 'wrong',
  'not triggered': 'expected',
  'intact, FAIL': 'notable',
  'intact, no verdict': 'notable',
  // Of both
  error: 'wrong',
} as const;

export type Outcome = keyof typeof SEVERITIES;

const OUTCOMES = Object.keys(SEVERITIES) as Outcome[];
const TRIGGERED = OUTCOMES.filter((each) => /^(damaged|stuck),/.test(each));

type Facts = Pick<Trial, 'verdict' | 'warnings' | 'damage' | 'stalls'>;

/** A correct service has no avoidable duplicate, so that warning counts as a FAIL. */
export function outcomeWithoutBug({ verdict, warnings, damage }: Facts): Outcome {
  if (damage.length > 0) return 'damage without a bug';
  if (verdict === 'fail' || warnings.includes('avoidable-duplicate')) return 'false FAIL';
  if (verdict === 'setup-error') return 'setup error';
  return verdict === 'pass' && warnings.length > 0 ? 'warning' : verdict;
}

export function outcomeWithBug({ verdict, warnings, damage, stalls }: Facts): Outcome {
  if (verdict === 'error') return verdict;
  const state = stalls.length > 0 ? 'stuck' : damage.length > 0 ? 'damaged' : 'intact';
  if (verdict === 'fail') return `${state}, FAIL`;
  if (verdict !== 'pass') return `${state}, no verdict`;
  if (state === 'intact') return 'not triggered';
  return state === 'damaged' && warnings.length > 0 ? 'damaged, warned' : `${state}, PASS`;
}

export function isExpected(outcome: Outcome): boolean {
  return SEVERITIES[outcome] === 'expected';
}

/** A business rule can change what a message does, so any share of `withRule` may be inconclusive. */
export function isAcceptable(plain: readonly Outcome[], withRule: readonly Outcome[] = []): boolean {
  if ([...plain, ...withRule].some((each) => SEVERITIES[each] === 'wrong')) return false;
  return countOf(plain, 'inconclusive') <= INCONCLUSIVE_SHARE_MAX * plain.length;
}

export function summaryOf(outcomes: readonly Outcome[]): string {
  const seen = OUTCOMES.filter((each) => outcomes.includes(each));
  return seen.map((each) => `${countOf(outcomes, each)} ${each}`).join('; ');
}

export function shareOf(outcomes: readonly Outcome[], ...wanted: readonly Outcome[]): string {
  return `${Math.round((100 * countOf(outcomes, ...wanted)) / Math.max(1, outcomes.length))} %`;
}

/** One row for each group and one for the total, and one column for each outcome that has occurred. */
export function tableOf(title: string, groups: ReadonlyMap<string, readonly Outcome[]>): string {
  const all = [...groups.values()].flat();
  const seen = OUTCOMES.filter((each) => all.includes(each));
  const hasTriggered = countOf(all, ...TRIGGERED) > 0;
  const head = [title, 'cases', ...(hasTriggered ? ['triggered'] : []), ...seen];
  const rows = [...groups, ['total', all] as const]
    .filter(([, own]) => own.length > 0)
    .map(([name, own]) => {
      const share = hasTriggered ? [shareOf(own, ...TRIGGERED)] : [];
      return [name, own.length, ...share, ...seen.map((each) => countOf(own, each))].map(String);
    });
  const width = Math.max(...rows.map(([name]) => name!.length));
  const pad = (cell: string, at: number): string => (at === 0 ? cell.padEnd(width) : cell.padStart(head[at]!.length));
  return [head, ...rows].map((cells) => cells.map(pad).join(' | ')).join('\n');
}

function countOf(outcomes: readonly Outcome[], ...wanted: readonly Outcome[]): number {
  return outcomes.filter((each) => wanted.includes(each)).length;
}
