/**
 * The lab `poison`: how each strategy for a failing message affects other messages and their order (C79), and what
 * monitoring shows (C95).
 *
 * Invariant: the message fails in the same way under every strategy, and succeeds after the fix.
 */
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'poison',
  title: 'Poison messages',
  question: 'A message fails on every attempt. What do you do with it?',
  claims: ['C79', 'C95'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C79',
      verdict: 'conditional',
      scope:
        'true if order does not matter. Otherwise later messages with the same key must be parked too, or they overtake it',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  simulate: async (context) => (await import('./figures.ts')).simulatePoison(context),
  figures: async (context) => (await import('./figures.ts')).poisonFigures(context),
  clients: [usedClient('mqlab', { 'enable.auto.commit': 'false', acks: 'all' })],
  code: quotedCode(import.meta.url, {
    'app/in-place.ts': ['block', 'skip'],
    'app/retry-topics.ts': ['retry'],
    'app/park-by-key.ts': ['park', 'again'],
  }),
  limits: [
    'Processing is idempotent by message id. The `dedup` lab covers duplicates after a crash.',
    'The table of parked messages is in memory. Like a database table, it survives process crashes and is updated atomically.',
  ],
};
