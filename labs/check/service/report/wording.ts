/** The sentences that the terminal, the reports and the JUnit file share. */
import type { ServiceResult, Violation } from '../result.ts';

const IDS_SHOWN_MAX = 3;
const VERBS = { lost: 'lost', duplicated: 'duplicated', reordered: 'reordered', stuck: 'got stuck at' } as const;

export function violationLine({ service }: ServiceResult, { kind, ids, reproduced, attempts }: Violation): string {
  const more = ids.length > IDS_SHOWN_MAX ? ` and ${ids.length - IDS_SHOWN_MAX} more` : '';
  const times = attempts === 0 ? 'seen once' : `reproduced ${reproduced} of ${attempts} times`;
  return `${service} ${VERBS[kind]} ${ids.slice(0, IDS_SHOWN_MAX).join(', ')}${more} (${times})`;
}

export function headline(result: ServiceResult): string {
  const { service, expect, ordered, faults, violations } = result;
  if (violations[0] !== undefined) return violationLine(result, violations[0]);
  if (result.verdict === 'inconclusive')
    return `No violation in ${faults.tried} of ${faults.total} faults. ${result.reason}`;
  const how = { 'exactly-once': 'exactly once', 'at-least-once': 'at least once', 'at-most-once': 'at most once' }[
    expect
  ];
  const count = faults.total === 1 ? '1 fault' : `${faults.total} faults`;
  return `${service} processed each message ${how}${ordered ? ' and in order' : ''} under ${count}`;
}

/** For example `kill-after at REDIS_ADDR#1, OffsetCommit#1`. */
export function triedLines({ runs }: ServiceResult): [kind: string, points: string][] {
  const byKind = Map.groupBy(
    runs.filter(({ outcome }) => outcome !== 'untried'),
    ({ kind }) => kind,
  );
  return [...byKind].map(([kind, tried]) => [kind, tried.map(({ fault }) => fault.slice(kind.length + 1)).join(', ')]);
}

export function timeLine({ seconds, time, starts }: ServiceResult): string {
  const count = starts === 1 ? '1 start' : `${starts} starts`;
  return `${seconds} s: ${time.startup} s for ${count} of the service, ${time.faults} s in faults, ${time.other} s for processing and commits`;
}

/** Where `mqlab report serve` shows a question by default. */
export function guideUrl({ question }: Violation): string {
  return `http://127.0.0.1:8080/#${question}`;
}
