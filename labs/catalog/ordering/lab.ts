/**
 * Order with many workers (C74, C75): a pool of workers scrambles the order of a key; one reader with keyed queues keeps it; what may be committed
 * meanwhile, and what a crash then loses or repeats.
 */
import type { ClientSettings } from '@mqlab/reports/run-data.ts';
import { usedClient } from '../../kit/drivers/versions.ts';
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import {
  commitHighest,
  commitPolled,
  commitWatermark,
  commitWatermarkProcesses,
  fencedEffects,
  keyedQueues,
  keyedQueuesProcesses,
  plainEffects,
  scenarioFrom,
  threadPool,
} from './scenarios.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

export * from './scenarios.ts';

const COMMON = { 'enable.auto.commit': 'false', 'auto.offset.reset': 'earliest', partitions: '1' } as const;

const CLIENTS: readonly ClientSettings[] = [
  usedClient('mqlab', {
    ...COMMON,
    'back-pressure': 'pause and resume; poll goes on',
    'before a partition is given up': 'onPartitionsRevoked is awaited: drop, wait, commit the watermark',
    commit: 'commitSync with offsets',
  }),
  usedClient('kafkajs', {
    ...COMMON,
    'back-pressure': 'eachBatch does not return, and calls heartbeat meanwhile; or pause and resume',
    'before a partition is given up': 'REBALANCING is an event: nobody waits for the application',
    commit: 'commitOffsets, eachBatchAutoResolve off',
    partitionsConsumedConcurrently: 'workers by partition, not by key: no help with one partition',
  }),
  usedClient('platformatic', {
    ...COMMON,
    'back-pressure': 'the stream is not read',
    'before a partition is given up': 'consumer:group:rebalance is an event: nobody waits for the application',
    commit: 'consumer.commit with offsets, autocommit off',
  }),
];

export const lab: Lab = {
  name: 'ordering',
  title: 'Order with many workers',
  question:
    'One topic, one partition, one consumer: how do many workers share its records without losing the order of a key, and what may be committed meanwhile?',
  claims: ['C74', 'C75'],
  scenarios: [
    threadPool,
    keyedQueues,
    keyedQueuesProcesses,
    commitPolled,
    commitHighest,
    commitWatermark,
    commitWatermarkProcesses,
    plainEffects,
    fencedEffects,
  ].map(scenarioFrom),
  conclusions: [
    {
      claim: 'C74',
      verdict: 'confirmed',
      scope:
        'two workers and two records of one key are enough, as soon as the second takes less work than the first; no fault is needed',
    },
    {
      claim: 'C75',
      verdict: 'conditional',
      scope:
        'order per key holds; nothing is lost only if the contiguous watermark is committed, a crash then repeats; throughput grows until the busiest queue or the cores are full',
    },
  ],
  measuredClaims: MEASURED_CLAIMS,
  text: { en: new URL('./text.en.md', import.meta.url) },
  clients: CLIENTS,
  code: quotedCode(import.meta.url, {
    'app/thread-pool.ts': ['thread-pool'],
    'app/keyed-queues.ts': ['keyed-queues'],
    'app/reader.ts': ['back-pressure', 'give-up'],
    'app/commit-policies.ts': ['highest-finished', 'watermark'],
    'app/stores.ts': ['fenced-store'],
  }),
  // Loaded when they are taken: a worker of a campaign needs none of it.
  figures: async (context) => (await import('./figures.ts')).figures(context),
  limits: [
    'Workers in the simulator are tasks on virtual time; real threads run on the local target and in the figures.',
    'kafkajs and @platformatic/kafka do not wait for the application before they give a partition up, so an orderly hand-over is judged with the own client.',
  ],
};
