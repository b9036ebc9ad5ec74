// The documented examples of the clients, before and after the advice that `mqlab check` gives for them.

import type { Cause } from '../../../service/judge/causes.ts';
import type { ViolationKind } from '../../harness/run-check.ts';
import { AT_LEAST_ONCE, CONSUMER, HTTP_EFFECTS, PORT, PRODUCER, pair, type Service } from './row.ts';

const AS_CONSUMER = ['--env', 'ROLE=consumer', '--existing-group', ...CONSUMER, ...HTTP_EFFECTS, ...AT_LEAST_ONCE];
const AS_PRODUCER = ['--env', 'ROLE=producer', ...PRODUCER, ...PORT];

const CAUSES = {
  'auto-commit': ['lost', 'hold-then-kill', AS_CONSUMER],
  'commit-first': ['lost', 'kill-before', AS_CONSUMER],
  'weak-acks': ['lost', 'leader-change', [...AS_PRODUCER, ...AT_LEAST_ONCE]],
  'producer-retry': ['duplicated', 'lost-response', [...AS_PRODUCER, '--expect', 'at-most-once']],
} as const satisfies Partial<Record<Cause, readonly [ViolationKind, quick: string, flags: readonly string[]]>>;

/** `first` is another bug of the same example, which the check finds before that one. */
type Row = readonly [client: string, program: string, cause: keyof typeof CAUSES, advice: string, first?: Cause];

const ROWS: readonly Row[] = [
  ['python-confluent', 'with_confluent_kafka.py', 'auto-commit', 'python-store-offsets'],
  ['python-confluent', 'with_confluent_kafka.py', 'producer-retry', 'python-idempotence'],
  ['python-aiokafka', 'with_aiokafka.py', 'auto-commit', 'aiokafka-commit'],
  ['python-aiokafka', 'with_aiokafka.py', 'weak-acks', 'aiokafka-idempotence'],
  ['go-sarama', 'sarama', 'weak-acks', 'sarama-idempotence'],
  ['go-kafka-go', 'kafka-go', 'commit-first', 'kafka-go-fetch'],
  ['node-platformatic', 'platformatic.mjs', 'commit-first', 'platformatic-resume', 'resumed-late'],
  ['node-platformatic', 'platformatic.mjs', 'producer-retry', 'platformatic-idempotence'],
];

/**
 * After a rebalance, version 2.12.1 keeps its buffered records and also fetches them again. A consumer therefore commits
 * them, and then processes them a second time. It does the same on Apache Kafka 4.3.1.
 */
const REWINDING = 'node-platformatic';

export const CLIENT_DEFAULTS: readonly Service[] = ROWS.flatMap(([client, program, cause, advice, first]) => {
  const [kind, quick, flags] = CAUSES[cause];
  return pair(`${client}-${cause}`, program, kind, {
    isFromDefaults: true,
    flags,
    quick,
    cause: first ?? cause,
    advice,
    ...(client === REWINDING && { avoidable: 'below-commit' }),
  });
});
