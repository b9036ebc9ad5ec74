/** The last entry is the classic queue with a publisher that does not set `mandatory`. */
export const SYSTEMS = ['mqlab', 'kafka', 'rabbitmq-quorum', 'rabbitmq-classic', 'rabbitmq-unasked'] as const;
export type System = (typeof SYSTEMS)[number];

export const TITLES: Readonly<Record<System, string>> = {
  mqlab: 'mqlab',
  kafka: 'Apache Kafka',
  'rabbitmq-quorum': 'RabbitMQ, quorum queue',
  'rabbitmq-classic': 'RabbitMQ, classic queue',
  'rabbitmq-unasked': 'RabbitMQ, classic queue without mandatory',
};
