/** What is known about RabbitMQ before a server is opened. */

import { ACK, PUBLISH, RABBITMQ } from '../../broker-terms.ts';
import type { ListedBroker } from '../listed.ts';
import { ADVICE } from './advice.ts';
import { ADVICE_ZH } from './advice.zh.ts';
import { causeOf } from './cause.ts';
import { clientOf } from './clients.ts';
import { options } from './options.ts';
import { REMAINDERS } from './remainders.ts';
import { RULES } from './rules.ts';
import { RULES_ZH } from './rules.zh.ts';
import { stepOf } from './story.ts';

const ADDRESS =
  'It gets the URL in AMQP_URL, RABBITMQ_URL and SPRING_RABBITMQ_ADDRESSES. For other variables, add --env NAME={amqp}, or use {amqp.host} and {amqp.port}. If the address is hard-coded, add --port 5672.';

export const rabbitmq: ListedBroker = {
  name: RABBITMQ,
  capabilities: ['acknowledgements', 'connections', 'restart', 'confirms', 'routing'],
  requests: { publish: PUBLISH, commit: ACK },
  address: {
    placeholder: 'amqp',
    variables: ['AMQP_URL', 'RABBITMQ_URL', 'SPRING_RABBITMQ_ADDRESSES'],
    isBootstrap: false,
  },
  hints: {
    destination: 'queue',
    join: 'consume',
    address: { exited: ADDRESS, silent: ADDRESS },
    rejectedOutput: 'Check its exchange and routing key.',
    alone: (isConsumer) =>
      `A second instance: ${isConsumer ? 'each has its own exclusive queue' : 'one instance of a publisher is checked'}.`,
  },
  options,
  stepOf,
  causeOf,
  rules: RULES,
  remainders: REMAINDERS,
  advice: ADVICE,
  zh: { rules: RULES_ZH, advice: ADVICE_ZH },
  clientOf,
  open: async (...parts) => (await import('./broker.ts')).RabbitMq.open(...parts),
};
