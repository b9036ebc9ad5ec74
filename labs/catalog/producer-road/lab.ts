/**
 * The lab `producer-road`: what happens between `send` and its answer, and which of the producer's settings are worth anything (C10, C11, C14, C16, C20–C24).
 *
 * Nothing is searched here: mechanisms are shown by a record that is followed, settings by their figures.
 */
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'producer-road',
  title: 'The producer path',
  question: 'What happens to a record between send() and its acknowledgement, and what makes a producer fast?',
  claims: ['C10', 'C11', 'C14', 'C16', 'C20', 'C21', 'C22', 'C23', 'C24'],
  scenarios: [],
  conclusions: [],
  measuredClaims: MEASURED_CLAIMS,
  text: { en: new URL('./text.en.md', import.meta.url) },
  simulate: async (context) => (await import('./simulate.ts')).simulateRoad(context),
  figures: async (context) => (await import('./figures.ts')).roadFigures(context),
  clients: [
    usedClient('mqlab', {
      'linger.ms': '5, the default',
      'batch.size': '16384, the default',
      'buffer.memory': '33554432, the default',
    }),
  ],
  code: quotedCode(import.meta.url, {
    'sends.ts': ['one-by-one', 'callback'],
    'simulate.ts': ['partitioner'],
  }),
  limits: [
    'The rates are for one producer, one partition and one broker on one machine. Network latency makes synchronous sends even slower.',
    'The stages are those of the mqlab client, which follows the Java client. Its hooks record the start of each stage.',
  ],
};
