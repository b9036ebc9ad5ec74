/** What is known about Kafka before a cluster is opened. */

import { KAFKA } from '../../broker-terms.ts';
import type { ListedBroker } from '../listed.ts';
import { ADVICE } from './advice.ts';
import { ADVICE_ZH } from './advice.zh.ts';
import { clientOf, defaultsOf } from './clients.ts';
import { options } from './options.ts';
import { REMAINDERS } from './remainders.ts';
import { RULES } from './rules.ts';
import { RULES_ZH } from './rules.zh.ts';
import { stepOf } from './story.ts';

const ELSE = 'If it uses RabbitMQ, add --broker rabbitmq. On Kafka, it';
const CREATE_OUTPUT = 'If it needs an output topic to exist, add --create-topic NAME, or "topics" in mqlab.yaml.';

export const kafka: ListedBroker = {
  name: KAFKA,
  capabilities: ['groups', 'partitions', 'retriable-errors', 'permissions', 'transactions', 'tombstones'],
  requests: { publish: 'Produce', commit: 'OffsetCommit' },
  address: {
    placeholder: 'bootstrap',
    variables: ['KAFKA_BOOTSTRAP_SERVERS', 'SPRING_KAFKA_BOOTSTRAP_SERVERS'],
    isBootstrap: true,
  },
  hints: {
    destination: 'topic',
    join: 'join the group',
    address: {
      exited: `${ELSE} gets the broker's address in KAFKA_BOOTSTRAP_SERVERS. For another variable, add --env NAME={bootstrap}. For a config file, use --template.`,
      silent: `${ELSE} must use the address in KAFKA_BOOTSTRAP_SERVERS, without TLS or SASL. Pass {bootstrap} in an argument, with --env NAME={bootstrap} or in a --template. If the address is hard-coded, add --port 9092.`,
    },
    start: [
      [
        /unknown.?topic|topic.{0,80}(not (present|found|exist)|missing)/i,
        'If it needs a topic to exist, add --create-topic NAME.',
      ],
    ],
    missingOutput: CREATE_OUTPUT,
    rejectedOutput: CREATE_OUTPUT,
    alone: (isConsumer) =>
      `Rebalances and zombies: ${isConsumer ? 'the service uses no consumer group' : 'one instance of a producer is checked'}.`,
  },
  options,
  stepOf,
  rules: RULES,
  remainders: REMAINDERS,
  advice: ADVICE,
  zh: { rules: RULES_ZH, advice: ADVICE_ZH },
  clientOf,
  defaultsOf,
  open: async (...parts) => (await import('./broker.ts')).KafkaBroker.open(...parts),
};
