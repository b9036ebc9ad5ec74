/**
 * The terms for brokers in saved histories and replay tokens. A released term keeps its meaning.
 *
 * A destination is where a message is published or consumed. On Kafka it is the name of a topic. On RabbitMQ it is
 * `queue NAME` or `exchange NAME`, which no topic can be called.
 */

export const KAFKA = 'Kafka';
export const RABBITMQ = 'RabbitMQ';
export type BrokerName = typeof KAFKA | typeof RABBITMQ;
/** The broker of a history that names none. */
export const IMPLIED_BROKER: string = KAFKA;

const PROTOCOLS = ['kafka', 'amqp'] as const;
export type BrokerProtocol = (typeof PROTOCOLS)[number];

export const PUBLISH = 'basic.publish';
export const ACK = 'basic.ack';
/** The requests by which a service tells the broker that it is done with a message. */
export const COMMIT_APIS: readonly string[] = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', ACK];

/** Whether the value of `--broker` selects RabbitMQ. */
export function namesRabbitmq(broker = ''): boolean {
  return /^(rabbitmq$|amqps?:)/i.test(broker.trim());
}

/** Whether a call goes to the broker, and not to a dependency. */
export function isToBroker({ protocol }: { readonly protocol: string }): boolean {
  return PROTOCOLS.some((each) => each === protocol);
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

/** Whether a destination is a queue or an exchange, and not a topic. */
export function isQueued(destination: string): boolean {
  return /^(queue|exchange) /.test(destination);
}

/** A destination as an effect and in a sentence, such as `topic invoices` or `queue invoices`. */
export function titleOf(destination: string): string {
  return isQueued(destination) ? destination : `topic ${destination}`;
}

/** The destination that an effect is, if it is one. */
export function destinationIn(title: string): string | undefined {
  return isQueued(title) ? title : /^topic (.*)/s.exec(title)?.[1];
}

/** A topic of Kafka Streams that holds state, and no message that is still to be processed. */
export function isChangelog(topic: string): boolean {
  return topic.endsWith('-changelog');
}

/** A topic that a framework keeps for itself. */
export function isInternal(topic: string): boolean {
  return isChangelog(topic) || topic.endsWith('-repartition') || topic.startsWith('_');
}

export const BROKER_NAMES: readonly string[] = [KAFKA, RABBITMQ];

/** Where an offset commit went. */
export interface SentCommit {
  readonly source: string;
  readonly lane: string;
  readonly group: string;
  readonly error?: string;
}
