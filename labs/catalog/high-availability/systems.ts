/** The systems of which a node dies. The last is the one before it with a writer that does not ask whether a queue took the message. */
export const SYSTEMS = ['mqlab', 'kafka', 'rabbitmq-quorum', 'rabbitmq-classic', 'rabbitmq-unasked'] as const;
export type System = (typeof SYSTEMS)[number];

export const TITLES: Readonly<Record<System, string>> = {
  mqlab: 'mqlab',
  kafka: 'Apache Kafka',
  'rabbitmq-quorum': 'RabbitMQ, quorum queue',
  'rabbitmq-classic': 'RabbitMQ, classic queue',
  'rabbitmq-unasked': 'RabbitMQ, classic queue without mandatory',
};
