import { expect, test } from 'vitest';
import { ROWS } from './figures.ts';
import { type Anomaly, outcomesOf } from './outcomes.ts';

const affected = (anomaly: Anomaly): string[] =>
  outcomesOf(ROWS).flatMap((each) => (each[anomaly] === 'yes' ? each.client : []));

// If a new recording fails this test, update `labs/questions/27-client-defaults`.
test('the recording shows what the study guide says about each client', () => {
  const safe = { consumerLoses: 'no', producerLoses: 'no', producerDuplicates: 'no' };
  for (const client of ['Java', 'Spring Kafka'])
    expect(outcomesOf(ROWS)).toContainEqual(expect.objectContaining({ client, ...safe }));
  expect(affected('consumerLoses')).toEqual(expect.arrayContaining(['confluent-kafka-python', 'aiokafka', 'kafka-go']));
  expect(affected('producerLoses')).toEqual(expect.arrayContaining(['aiokafka', 'sarama', 'kafka-go']));
  expect(affected('producerDuplicates')).toEqual(expect.arrayContaining(['confluent-kafka-python', 'kafkajs']));
});

test('a check that allows an anomaly does not rule it out', () => {
  const check = { expect: 'at-least-once', verdict: 'pass', violations: [], faults: { tried: 1, total: 1 } } as const;
  expect(outcomesOf([{ ...ROWS[0]!, role: 'producer', defaults: [check] }])).toMatchObject([
    { consumerLoses: 'unknown', producerLoses: 'no', producerDuplicates: 'unknown' },
  ]);
});
