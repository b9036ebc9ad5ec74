/**
 * The lab `backlog` (C76, C77): millions of messages behind for hours, and what a temporary topic with ten times the partitions does about it.
 *
 * Invariant: speed is decided by figures (measured beside predicted), order, loss and repeats by search; the verdict of C76 needs both.
 */
import type { ClientSettings } from '@mqlab/reports/run-data.ts';
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { SESSION_MS } from './run-drain.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

const CLIENTS: readonly ClientSettings[] = [
  usedClient('mqlab', {
    'enable.auto.commit': 'false: committed after the work, or after the acknowledgement',
    'auto.offset.reset': 'earliest',
    'partition.assignment.strategy': 'roundrobin',
    'max.poll.records':
      'dispatcher: 2 in the search, the default (500) in figures; consumers: the default, 100 in drains',
    'session.timeout.ms': `${SESSION_MS.sim} in the simulator, ${SESSION_MS.local} on real processes, the default in figures`,
    acks: 'all',
    'enable.idempotence': 'true',
    'everything else': 'the default of the client',
  }),
];

export const lab: Lab = {
  name: 'backlog',
  title: 'A backlog of hours',
  question: 'Millions of messages have been waiting for hours. How do you clear them?',
  claims: ['C76', 'C77'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C76',
      verdict: 'conditional',
      scope:
        'the speed is there when the work is waiting and keys may be spread; in turn it breaks the order of a key, a killed dispatcher repeats records, and by key with repeats dropped the fullest partition sets the pace',
    },
    {
      claim: 'C77',
      verdict: 'conditional',
      scope:
        'partitions and consumers help together, consumers alone do not; larger polls help where round trips take the time and not where the work does; processors are a limit that neither moves',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  text: { en: new URL('./text.en.md', import.meta.url) },
  simulate: async (context) => (await import('./figures.ts')).simulateBacklog(context),
  figures: async (context) => (await import('./figures.ts')).takeFigures(context),
  clients: CLIENTS,
  code: quotedCode(import.meta.url, {
    'app/round-robin-dispatcher.ts': ['round-robin'],
    'app/hasty-dispatcher.ts': ['commit-first'],
    'app/keyed-dispatcher.ts': ['by-key'],
    'app/store.ts': ['apply-once'],
    'app/cut-back.ts': ['at-once', 'when-drained'],
  }),
  limits: [
    'The simulated hours are virtual time on a simulated network and disk: they show that the arithmetic holds at that scale, and nothing about how fast this machine is.',
    'Work is a wait of fixed length in the drains, as for a call to a database or a service. That service is taken to bear ten times the calls; if it does not, it is the bottleneck and no layout of a topic helps.',
    'The store is a stand-in with one transaction over effect and origin. Whether a real store keeps that promise is the question of the lab on deduplication.',
    'One source partition, four temporary ones (ten in the figures), up to four records and three kills in each plan of the search. Broker failures are left to other labs.',
    'On real processes the application shares one process with the lab; its crash cuts its connections and stops its code. A unit of work is longer there than in the simulator, so that the same plan has the same races.',
    'The dispatcher is idempotent and not transactional: the consumers must drop repeats by origin anyway, and that covers its repeats too. What a transaction over forwarded records and offsets does is the lab `eos`.',
  ],
};
