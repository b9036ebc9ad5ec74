/**
 * The `backlog` lab (C76, C77): draining hours of backlog through a temporary topic with more partitions.
 *
 * Measurements decide the speed, and scenarios decide order, loss and duplicates. The verdict of C76 needs both.
 */
import type { ClientSettings } from '@mqlab/reports/run-data.ts';
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { PARAMETERS } from './parameters.ts';
import { pipeline } from './pipeline.ts';
import { SESSION_MS } from './run-drain.ts';
import { SCENARIOS } from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

const CLIENTS: readonly ClientSettings[] = [
  usedClient('mqlab', {
    'enable.auto.commit': 'false: the application commits after processing, or after the acknowledgement',
    'auto.offset.reset': 'earliest',
    'partition.assignment.strategy': 'roundrobin',
    'max.poll.records':
      'dispatcher: 2 in the search, the default (500) in measurements; consumers: the default, or 100 in drains',
    'session.timeout.ms': `${SESSION_MS.sim} in the simulator, ${SESSION_MS.local} on real processes, the default in measurements`,
    'heartbeat.interval.ms': '15000 in the simulated drains',
    acks: 'all',
    'enable.idempotence': 'true',
    'everything else': 'client defaults',
  }),
];

export const lab: Lab = {
  name: 'backlog',
  title: 'A backlog of hours',
  question: 'Millions of messages have been waiting for hours. How do you drain the backlog?',
  claims: ['C76', 'C77'],
  parameters: PARAMETERS,
  pipeline,
  experiment: () => import('./experiment.ts'),
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C76',
      verdict: 'conditional',
      scope:
        'true if processing is I/O-bound and the keys can be spread. Round-robin dispatch breaks per-key order, and a dispatcher crash causes duplicates. With dispatch by key and deduplication, the fullest partition limits the speed',
    },
    {
      claim: 'C77',
      verdict: 'conditional',
      scope:
        'more partitions with more consumers help, and more consumers alone do not. Larger polls help when round trips dominate, not when processing does. Neither helps once the CPU is saturated',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  simulate: async (context) => (await import('./figures.ts')).simulateBacklog(context),
  measureWaits: async (context) => (await import('./figures.ts')).measureWaits(context),
  figures: async (context) => (await import('./figures.ts')).takeFigures(context),
  costs: async (context) => (await import('./figures.ts')).backlogCosts(context),
  summary: () => import('./summary.ts'),
  systems: { 'sim-*': ['simulator'] },
  clients: CLIENTS,
  code: quotedCode(import.meta.url, {
    'app/dispatcher.ts': ['round-robin', 'by-key'],
    'app/hasty-dispatcher.ts': ['commit-first'],
    'app/store.ts': ['apply-once'],
    'app/cut-back.ts': ['at-once', 'when-drained'],
  }),
  limits: [
    'The three hours are simulated, including network and disk. They show that the formula holds at that scale, and say nothing about the speed of this machine.',
    'In the drains, processing is a fixed wait, like a database or service call. That service is assumed to handle ten times the load. If it cannot, it is the bottleneck and more partitions do not help.',
    'The store is a substitute that writes the result and its source offset in one transaction. The dedup lab tests real stores.',
    'Each plan has one source partition, four temporary partitions (ten in measurements), and up to four records and three crashes. Other labs cover broker failures.',
    'On real processes, the application runs in the lab’s process. A crash closes its connections and stops its code. A unit of work takes longer there than in the simulator, so that a plan has the same races.',
    'The dispatcher is idempotent but not transactional. The consumers deduplicate by source offset, which also removes its duplicates. The `eos` lab covers transactions over forwarded records and offsets.',
  ],
};
