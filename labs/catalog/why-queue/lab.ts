/**
 * The lab `why-queue`: what a queue is for, and what it costs (C01–C04, C08), by a shop whose orders concern three other services.
 *
 * Invariant: the shop is written as people write it, three times; what a queue breaks is shown with what mends it.
 */
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'why-queue',
  title: 'What a queue is for, and what it costs',
  question: 'How did you use a message queue, and why there? What does it cost?',
  claims: ['C01', 'C02', 'C03', 'C04', 'C08'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C01',
      verdict: 'confirmed',
      scope: 'a service that is down, and one that comes later, do every order; the shop is not touched',
    },
    {
      claim: 'C04',
      verdict: 'confirmed',
      scope:
        'the queue can be down, the shop can die between database and queue, one service can refuse: each needs a cure of its own',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  text: { en: new URL('./text.en.md', import.meta.url) },
  simulate: async (context) => (await import('./simulate.ts')).simulateShop(context),
  figures: async (context) => (await import('./figures.ts')).shopFigures(context),
  clients: [usedClient('mqlab', { acks: 'all', 'linger.ms': '0', 'enable.auto.commit': 'false' })],
  code: quotedCode(import.meta.url, {
    'app/shop.ts': ['calls', 'queue', 'outbox'],
    'app/service.ts': ['alone', 'together'],
  }),
  limits: [
    'What the services do takes the notes’ times and nothing else: no database of theirs, no network of theirs that fails.',
    'The peak has a tenth of the notes’ rates, and lasts a second: depth and time to drain grow with both.',
    'An order may be done twice after a crash: that is the question of the lab `dedup`.',
  ],
};
