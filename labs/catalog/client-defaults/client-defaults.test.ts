import { expect, test } from 'vitest';
import { ROWS } from './figures.ts';
import { type Anomaly, outcomesOf } from './outcomes.ts';

const affected = (anomaly: Anomaly): string[] =>
  outcomesOf(ROWS).flatMap((each) => (each[anomaly] === 'yes' ? each.client : []));

// If a new recording fails this test, update `labs/study/questions/27-client-defaults`.
test('the recorded results agree with the study guide on which clients lose or duplicate messages with default settings', () => {
  const safe = { consumerLoses: 'no', producerLoses: 'no', producerDuplicates: 'no' };
  expect(outcomesOf(ROWS)).toContainEqual(expect.objectContaining({ client: 'Java', ...safe }));
  // The default error handler skips a record during an outage.
  const spring = { client: 'Spring Kafka', ...safe, consumerLoses: 'yes' };
  expect(outcomesOf(ROWS)).toContainEqual(expect.objectContaining(spring));
  expect(affected('consumerLoses')).toEqual(expect.arrayContaining(['confluent-kafka-python', 'aiokafka', 'kafka-go']));
  expect(affected('producerLoses')).toEqual(expect.arrayContaining(['aiokafka', 'sarama', 'kafka-go']));
  expect(affected('producerDuplicates')).toEqual(expect.arrayContaining(['confluent-kafka-python', 'kafkajs']));
});

test('a producer that passes an at-least-once check is reported as losing nothing, with duplicates unknown', () => {
  const check = { expect: 'at-least-once', verdict: 'pass', violations: [], faults: { tried: 1, total: 1 } } as const;
  expect(outcomesOf([{ ...ROWS[0]!, role: 'producer', defaults: [check] }])).toMatchObject([
    { consumerLoses: 'unknown', producerLoses: 'no', producerDuplicates: 'unknown' },
  ]);
});
