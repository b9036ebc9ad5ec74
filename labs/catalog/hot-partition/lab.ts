/** The lab `hot-partition`: what skewed keys do to the load, and what each remedy does to the order (C105–C107). */
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export const lab: Lab = {
  name: 'hot-partition',
  title: 'Keys and hot partitions',
  question: 'How do you choose a key, and what do you do about a hot partition?',
  claims: ['C105', 'C106', 'C107'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C106',
      verdict: 'refuted',
      scope: 'the salt sends the events of one order to different partitions, where a later one can overtake',
    },
    {
      claim: 'C107',
      verdict: 'conditional',
      scope: 'true if order matters only within the compound key. Different orders of one merchant are reordered',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  simulate: async (context) => (await import('./simulate.ts')).simulateSkew(context),
  figures: async (context) => (await import('./figures.ts')).skewFigures(context),
  clients: [usedClient('mqlab', { acks: 'all', partitioner: 'murmur2 of the key, the default' })],
  code: quotedCode(import.meta.url, { 'app/keys.ts': ['plain', 'salted', 'compound'] }),
  limits: [
    'The load is measured on US flights keyed by origin airport, unless --input and --key name your own records.',
    'Load is the number of records. Records of different sizes or costs can skew it further.',
  ],
};
