/** The lab `blocking-queue`: two lost wakeups of a bounded queue with acknowledgements, in Java (C170, C171). */
import type { Lab } from '../../kit/lab.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'blocking-queue',
  title: 'Lost wakeups in a blocking queue',
  question: 'How does a bounded queue with acknowledgements lose a wakeup?',
  claims: MEASURED_CLAIMS.map(({ claim }) => claim),
  scenarios: [],
  conclusions: [],
  measuredClaims: MEASURED_CLAIMS,
  figures: async (context) => (await import('./figures.ts')).wakeupFigures(context),
  limits: [
    'Each test forces one schedule. Other interleavings were not searched.',
    'The schedule for notify() relies on HotSpot, which wakes the thread that has waited longest. Java allows any choice.',
  ],
};
