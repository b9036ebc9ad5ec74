/** Shows the messages that were overdue when a search ended, so that no effect that they lack is called intact. */

import type { EffectResult, OverdueMessage } from '../result.ts';
import { overdueText } from '../search/announcer.ts';
import type { Job } from '../search/job.ts';
import { firstOf } from '../text/words.ts';

const MESSAGES_MAX = 100;

/** Of a long list, it keeps the first message that lacks each effect. */
export function overdueOf(jobs: readonly Job[]): OverdueMessage[] {
  const named = new Set<string>();
  const addsEffect = (effects: readonly string[]): boolean =>
    effects.filter((name) => named.size < named.add(name).size).length > 0;
  return jobs
    .flatMap(({ overdue }) => overdue)
    .filter(({ effects }, at) => addsEffect(effects) || at < MESSAGES_MAX)
    .map(({ id, effects }) => ({ id, effects }));
}

export function overdueLines({ overdue, examiner }: Job): string[] {
  if (overdue.length === 0) return [];
  const fault = examiner.overdue.origins.get(overdue[0]!.id)?.fault;
  return [`${overdueText(overdue, fault)}. ${overdue.length > 1 ? 'They' : 'It'} may be lost, or only late.`];
}

export function withOverdue(effects: readonly EffectResult[], overdue: readonly OverdueMessage[] = []): EffectResult[] {
  return effects.map((each) => {
    const ids = overdue.flatMap(({ id, effects: names }) => (names.includes(each.name) ? id : []));
    return ids.length > 0 && each.observed.endsWith(' once') ? { ...each, observed: `overdue: ${firstOf(ids)}` } : each;
  });
}
