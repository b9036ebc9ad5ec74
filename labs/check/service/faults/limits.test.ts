import { expect, test } from 'vitest';
import { kafka } from '../brokers/kafka/definition.ts';
import { limitBlocks } from '../report/limits.ts';
import { limitsOf } from './limits.ts';
import { allowOwnSize } from './pace.ts';
import type { Scene } from './plugin.ts';
import { initialProfile, type Reach, type Search } from './profile.ts';

function rowsOf(client: string, isLog: boolean, reach: Partial<Reach> = {}) {
  const batch = { records: 10, bytes: 500 };
  const traits = {
    ...{
      clientNames: [`software ${client} 1`],
      pollIntervalMs: 10_000,
      sessionMs: 0,
      heartbeatMs: 0,
      prefetch: 0,
      fetchBytes: [],
    },
    largestBatch: { fetched: batch, produced: batch },
  };
  const profile = { ...initialProfile(1000), commitsPromptly: true };
  Object.assign(profile.reach, reach);
  const rig = { conversation: { traits }, routine: {}, settings: { brokerDefinition: kafka } };
  return limitsOf([{ rig, profile, feed: { source: { isLog } } } as unknown as Search], [], []);
}

test.for([
  ['librdkafka', false, 1200, 1, ['not-crossed', 'seen', '--faults broker-outage --backlog 120000']],
  ['librdkafka', false, 120_000, 1, ['crossed']],
  // Its first records would expire before the buffer is full.
  ['librdkafka', false, 1200, 8, ['not-crossed', 'seen']],
  ['apache-kafka-java', false, 1200, 0.1, ['not-crossed', 'seen']],
  ['librdkafka', true, 120_000, 1, ['avoided']],
] as const)(
  'the buffer of %s (consumer: %s) after %d messages of %d ms is %j',
  ([client, isLog, messages, messageMs, wanted]) => {
    const { status, risk, options } = rowsOf(client, isLog, {
      buffered: { messages, messageMs, hasPushedBack: false },
    }).at(-1)!;
    expect([status, risk, options].filter(Boolean)).toEqual(wanted);
  },
);

test('a rebalance timeout is the poll interval only in a client that enforces it', () => {
  expect(rowsOf('librdkafka', true)).toMatchObject([{ name: 'poll-interval', value: 10, source: 'traffic' }]);
  expect(rowsOf('aiokafka', true)).toMatchObject([{ value: 300, source: 'default' }]);
  expect(rowsOf('kgo', true)).toEqual([]);
});

test('--backlog stays within the offsets that are new to the stores', () => {
  const rig = { conversation: { shift: { first: 1e9 } }, settings: { backlog: 120_000, steps: [{}] } };
  const after = (length: number) => ({ rig, feed: { sent: { length }, source: { isLog: true } }, skip: () => {} });
  expect([100, 120_000].map((sent) => allowOwnSize(after(sent) as unknown as Scene))).toEqual([true, false]);
});

test('the report gives a formula if the commits of a client that polls single records show no batch', () => {
  const limit = {
    name: 'poll-interval',
    value: 300,
    unit: 'seconds',
    source: 'traffic',
    status: 'not-crossed',
  } as const;
  expect(JSON.stringify(limitBlocks({ serviceLimits: [{ ...limit, budgetSeconds: 300 }] }))).toContain(
    'If the service takes N messages per poll, it outlasts the poll interval from 300 s / N per message.',
  );
});
