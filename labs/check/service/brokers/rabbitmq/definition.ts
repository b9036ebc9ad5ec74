/** What is known about RabbitMQ before a server is opened. */
import { ACK, BROKER_VARIABLES, PUBLISH, RABBITMQ } from '../../broker-terms.ts';
import type { BrokerDefinition } from '../../rig/broker.ts';

const ADDRESS =
  'It gets the URL in AMQP_URL, RABBITMQ_URL and SPRING_RABBITMQ_ADDRESSES. For other variables, add --env NAME={amqp}, or use {amqp.host} and {amqp.port}. If the address is hard-coded, add --port 5672.';

export const rabbitmq: BrokerDefinition = {
  name: RABBITMQ,
  capabilities: ['acknowledgements', 'connections', 'restart', 'confirms', 'routing'],
  requests: { publish: PUBLISH, commit: ACK },
  address: {
    placeholder: 'amqp',
    variables: BROKER_VARIABLES[RABBITMQ],
    isBootstrap: false,
  },
  hints: {
    destination: 'queue',
    join: 'consume',
    address: { exited: ADDRESS, silent: ADDRESS },
    rejectedOutput: 'Check its exchange and routing key.',
    unacknowledged:
      'acknowledged no message, so RabbitMQ keeps them all, and delivers them again after every restart. Send basic.ack for each message when its work has finished.',
    alone: (isConsumer) =>
      `A second instance: ${isConsumer ? 'each has its own exclusive queue' : 'one instance of a publisher is checked'}.`,
  },
  open: async (settings, conversation) => (await import('./broker.ts')).RabbitMq.open(settings, conversation),
};
