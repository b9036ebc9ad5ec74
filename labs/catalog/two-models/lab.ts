/**
 * The lab `two-models`: point-to-point and publish-subscribe delivery (C05–C07), and where a group stores its offsets
 * (C60).
 *
 * Invariant: both models use one topic, and differ only in `group.id`.
 */
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'two-models',
  title: 'Queue or topic',
  question: 'Queue or topic: what is the difference?',
  claims: ['C05', 'C06', 'C07', 'C60'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C05',
      verdict: 'conditional',
      scope:
        'true only without crashes. If a consumer crashes before it acknowledges a message, another one processes it again. Kafka also keeps the message until retention deletes it',
    },
    {
      claim: 'C06',
      verdict: 'confirmed',
      scope: 'every group receives every message, including a group that starts later',
    },
    {
      claim: 'C07',
      verdict: 'confirmed',
      scope:
        'group.id alone decides. Two services with one id each miss messages, and two instances with different ids process them twice',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  simulate: async (context) => (await import('./simulate.ts')).simulateModels(context),
  figures: async (context) => (await import('./figures.ts')).modelsFigures(context),
  clients: [
    usedClient('mqlab', {
      'enable.auto.commit': 'false',
      'auto.offset.reset': 'earliest',
      'share.acquire.mode': 'record_limit, one message at a time',
      'share.acknowledgement.mode': 'explicit',
    }),
  ],
  code: quotedCode(import.meta.url, {
    'app/services.ts': ['group', 'share'],
    'scenarios.ts': ['one-group', 'two-groups'],
  }),
  limits: ['Share groups are tested only with the mqlab client, because the other clients do not support them.'],
};
