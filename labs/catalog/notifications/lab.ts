/** The lab `notifications`: how a campaign delays login codes, and what keeps a mail from going twice (C160–C163). */
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab, LabFigures } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { PROVIDER_PER_SECOND } from './provider-model.ts';
import { CODE_LIFETIME_MS } from './run.ts';
import { SCENARIOS } from './scenarios.ts';
import { CONCURRENCY } from './worker.ts';

export const lab: Lab = {
  name: 'notifications',
  title: 'A notification system',
  question: 'How do you keep login codes fast during a campaign, and send no mail twice?',
  claims: ['C160', 'C161', 'C162', 'C163'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C160',
      verdict: 'conditional',
      scope: 'true if the campaign also leaves enough of the provider’s rate limit for the codes',
    },
    { claim: 'C161', verdict: 'conditional', scope: 'true if the codes are not queued behind the campaign' },
    {
      claim: 'C162',
      verdict: 'refuted',
      scope: 'recording the id after the send can duplicate a mail, and recording it first can lose one',
    },
    { claim: 'C163', verdict: 'conditional', scope: 'true if the provider still has the key when the retry arrives' },
  ],
  simulate: async (context) => (await import('./figures.ts')).simulateMails(context),
  figures: async ({ simulated }) => simulated as LabFigures,
  clients: [usedClient('mqlab', { 'enable.auto.commit': 'false' })],
  code: quotedCode(import.meta.url, { 'app/deliver.ts': ['full-speed', 'capped'] }),
  systems: { '*': ['model'] },
  limits: [
    'The provider, the rate limiter and the table of sent ids are models. Delivery from the provider to the inbox is not tested.',
    `The provider allows ${PROVIDER_PER_SECOND} mails per second, and a code expires after ${CODE_LIFETIME_MS / 1_000} s. Both are scaled down. The codes never exceed their reserve.`,
    `Each topic has one partition and one worker with ${CONCURRENCY} concurrent requests, which finishes a batch before it polls again. Under a shared limit, a code’s wait depends on this, on the backoff and on chance.`,
  ],
};
