/** Validates `--broker` and the options that belong to one broker. */
import { namesRabbitmq, queueNamed } from '../broker-terms.ts';
import { serverOf } from '../brokers/rabbitmq/address.ts';
import { KAFKA_OPTIONS } from '../kafka-options.ts';
import type { ServiceCheck } from '../options.ts';
import type { Settings } from '../rig/setup.ts';
import { fail } from './option-types.ts';

const NAME_BYTES_MAX = 255;
const OF_RABBITMQ = [
  ['queue', '--queue'],
  ['exchange', '--exchange'],
  ['routingKey', '--routing-key'],
  ['effectsQueue', '--effects-queue'],
  ['deadLetterQueue', '--dead-letter-queue'],
] as const;

/** The settings that differ for RabbitMQ, or undefined for Kafka. @throws CheckSetupError */
export function rabbitmqSettingsOf(options: ServiceCheck): Partial<Settings> | undefined {
  const { broker = 'kafka', sequence = [], setup, effectsQueue, deadLetterQueue = [] } = options;
  const steps = [...sequence, ...(typeof setup === 'object' ? [setup] : [])];
  const name = broker.trim().toLowerCase();
  if (name === 'kafka') {
    const flags = [...OF_RABBITMQ, ['definitions', '--definitions'] as const];
    const given = flags.find(([key]) => options[key] !== undefined)?.[1];
    const flag =
      given ?? (steps.some(({ routingKey }) => routingKey !== undefined) ? '"routingKey" in a step' : undefined);
    return flag === undefined ? undefined : fail(`${flag} needs --broker rabbitmq or --broker URL`);
  }
  if (!namesRabbitmq(name)) fail(`--broker: ${unsupported(name)}`);
  const [, flag, other] = KAFKA_OPTIONS.find(([key]) => options[key] !== undefined) ?? [];
  if (flag !== undefined)
    fail(`${flag} applies only to Kafka.${other === undefined ? '' : ` For RabbitMQ, use ${other}.`}`);
  if (steps.some((step) => (step.topic ?? step.key) !== undefined))
    fail('"topic" and "key" in a step apply only to Kafka. For RabbitMQ, use "routingKey".');
  for (const [key, own] of OF_RABBITMQ) {
    const isInvalid = (text: string): boolean =>
      Buffer.byteLength(text) > NAME_BYTES_MAX || (text === '' && /queue/i.test(key));
    if ([options[key] ?? []].flat().some(isInvalid)) fail(`${own}: expected a name of up to ${NAME_BYTES_MAX} bytes`);
  }
  serverOf(broker);
  return {
    partitions: 1,
    deadLetterTopics: [deadLetterQueue].flat().map(queueNamed),
    ...(effectsQueue !== undefined && { effectsTopic: queueNamed(effectsQueue) }),
  };
}

/** A URL may have a password, so only its scheme is repeated. */
function unsupported(name: string): string {
  const allowed = 'Expected kafka, rabbitmq or amqp://USER:PASSWORD@HOST:PORT/VHOST';
  const scheme = /^[\w.+-]*/.exec(name)![0];
  if (scheme.includes('rocketmq')) return `RocketMQ is not supported. ${allowed}`;
  if (scheme.includes('stream')) return `RabbitMQ streams are not supported, only queues over AMQP 0-9-1. ${allowed}`;
  if (/^amqp.?1/.test(scheme)) return `AMQP 1.0 is not supported, only AMQP 0-9-1. ${allowed}`;
  return `${allowed}. For your own Kafka cluster, use --bootstrap-server.`;
}
