/**
 * The lab `producer-road`: the path from `send` to its acknowledgement, and which producer settings matter (C10, C11,
 * C14, C16, C20–C24).
 *
 * It runs no search. It traces one record and measures the settings.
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
