/** Results that fill every part of a report. */
import type { ServiceResult } from '../../result.ts';

/** @param text Appears wherever a result can have a user's text. */
export function resultWith(verdict: ServiceResult['verdict'], text: string): ServiceResult {
  const isFail = verdict === 'fail';
  const effect = (name: string, observed: string) =>
    ({ name, perMessage: text, expected: 'exactly-once', observed }) as const;
  const violation = {
    ...{ kind: 'duplicated' as const, ids: ['order-7'], fault: 'fail@DB#1', reproduced: 3, attempts: 3, messages: 1 },
    ...{ replay: `mqc1.${'x'.repeat(200)}`, effect: text, cause: text, causeId: '', fix: text, question: 'lost' },
    story: [false, true].map((isFault) => ({ text, from: 'Instance 1', to: 'DB', label: text, isFault })),
    ...{ headline: text, effects: [text], log: [text] },
  };
  const outcomes = ['untried', 'pass', 'accepted', 'warning', ...(isFail ? (['fail'] as const) : [])] as const;
  return {
    verdict,
    violations: isFail ? [violation] : [],
    warnings: [{ kind: 'poison', text, fix: text }],
    accepted: [{ kind: 'lost', effect: 'audit', reason: text, status: 'occurred' }],
    effects: [
      effect('inbox', 'exactly once'),
      effect('audit', 'at most once'),
      effect(text, isFail ? 'duplicated: order-7' : 'exactly once'),
    ],
    unjudged: [{ name: text, status: 'set-aside', reason: text, isGuess: false }],
    runs: outcomes.map((outcome) => ({
      fault: `${outcome}@DB#1`,
      kind: 'poison',
      description: text,
      outcome,
      seconds: 1,
    })),
    ...{ shard: '1/4', leftOut: [text], outOfReach: [text], points: { [text]: text }, discovered: [text] },
    ...{ service: text, commands: [text], client: text, reason: text, expect: 'exactly-once', ordered: false },
    ...{ deadLetters: 0, faults: { tried: 4, total: 5 }, seconds: 5, starts: 2 },
    ...{ profile: 'default', badDeadLetters: 0, retries: [], serviceLimits: [], gaps: [], exits: 0 },
    limits: { outageSeconds: 10, backlogMessages: 600, lateSeconds: 0 },
    time: { startup: 1, faults: 2, other: 2 },
  };
}

export const HOSTILE = `</details><img src=x><script>x</script> "'&amp; \`\`\` | [a](b) ${'W'.repeat(120)}`;
