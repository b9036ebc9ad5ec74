/**
 * The names by which the engine refers to either broker.
 *
 * A destination is where a message is published or consumed. On Kafka it is the name of a topic. On RabbitMQ it is
 * `queue NAME` or `exchange NAME`, which no topic can be called.
 */

export const KAFKA = 'Kafka';
export const RABBITMQ = 'RabbitMQ';
export type BrokerName = typeof KAFKA | typeof RABBITMQ;

/** The variables in which every service gets the address of the broker's proxy. */
export const BROKER_VARIABLES: Readonly<Record<BrokerName, readonly string[]>> = {
  [KAFKA]: ['KAFKA_BOOTSTRAP_SERVERS', 'SPRING_KAFKA_BOOTSTRAP_SERVERS'],
  [RABBITMQ]: ['AMQP_URL', 'RABBITMQ_URL', 'SPRING_RABBITMQ_ADDRESSES'],
};

export const PUBLISH = 'basic.publish';
export const ACK = 'basic.ack';
/** The requests by which a service tells the broker that it is done with a message. */
export const COMMIT_APIS: readonly string[] = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', ACK];

export function isBroker(name: string): boolean {
  return name === KAFKA || name === RABBITMQ;
}

/** Whether the value of `--broker` selects RabbitMQ. */
export function namesRabbitmq(broker = ''): boolean {
  return /^(rabbitmq$|amqps?:)/i.test(broker.trim());
}

/** Whether a call goes to the broker, and not to a dependency. */
export function isToBroker({ protocol }: { readonly protocol: string }): boolean {
  return protocol === 'kafka' || protocol === 'amqp';
}

export function isPublish(channel: string | undefined): boolean {
  return channel === 'Produce' || channel === PUBLISH;
}

/** Whether a client may send this request on a timer. */
export function isPlainCommit(channel: string): boolean {
  return channel === 'OffsetCommit' || channel === ACK;
}

export function queueNamed(name: string): string {
  return `queue ${name}`;
}

export function brokerOf(destination: string): BrokerName {
  return /^(queue|exchange) /.test(destination) ? RABBITMQ : KAFKA;
}

/** A destination as an effect and in a sentence, such as `topic invoices` or `queue invoices`. */
export function titleOf(destination: string): string {
  return brokerOf(destination) === KAFKA ? `topic ${destination}` : destination;
}

/** The destination that an effect is, if it is one. */
export function destinationIn(title: string): string | undefined {
  return brokerOf(title) === RABBITMQ ? title : /^topic (.*)/s.exec(title)?.[1];
}

/** A topic of Kafka Streams that holds state, and no message that is still to be processed. */
export function isChangelog(topic: string): boolean {
  return topic.endsWith('-changelog');
}

/** A topic that a framework keeps for itself. */
export function isInternal(topic: string): boolean {
  return isChangelog(topic) || topic.endsWith('-repartition') || topic.startsWith('_');
}
