/** What `import … from 'mqlab'` gives: the client, Kafka for tests, and the check of a consumer. */
export * from '@mqlab/core';
export type { AnswerOf, TestBroker } from '@mqlab/core/testing/test-broker.ts';
export { startBroker, startCluster, type TestCluster, type TestKafka } from '@mqlab/core/testing/test-cluster.ts';
export type { BrokerOptions, ClusterOptions, TopicWanted } from '@mqlab/core/testing/test-options.ts';
export { type ConsumerCheck, type ConsumerVerdict, checkConsumer } from '../check/check-consumer.ts';
export { Admin, Consumer, Producer } from './clients.ts';
