/** The options that apply only to RabbitMQ. */
import { namesRabbitmq, queueNamed } from '../../broker-terms.ts';
import { CheckSetupError } from '../../result.ts';
import type { BrokerOptions } from '../listed.ts';
import { serverOf } from './address.ts';
import { checkProperties } from './properties.ts';

const NAME_BYTES_MAX = 255;
const NAMES = {
  queue: '--queue',
  exchange: '--exchange',
  routingKey: '--routing-key',
  effectsQueue: '--effects-queue',
  deadLetterQueue: '--dead-letter-queue',
};

export const options: BrokerOptions = {
  forms: ['rabbitmq', 'amqp://USER:PASSWORD@HOST:PORT/VHOST'],
  isSelectedBy: namesRabbitmq,
  stepKeys: ['routingKey'],
  counterparts: {
    '--topic': NAMES.queue,
    '--effects-topic': NAMES.effectsQueue,
    '--dead-letter-topic': NAMES.deadLetterQueue,
    '--bootstrap-server': '--broker URL',
    '--key': NAMES.routingKey,
  },
  misplaced: (flag = '"routingKey" in a step') => `${flag} needs --broker rabbitmq or --broker URL`,

  whyUnsupported(scheme) {
    if (scheme.includes('stream')) return 'RabbitMQ streams are not supported, only queues over AMQP 0-9-1.';
    return /^amqp.?1/.test(scheme) ? 'AMQP 1.0 is not supported, only AMQP 0-9-1.' : undefined;
  },

  settingsOf(given) {
    const { broker, effectsQueue, deadLetterQueue = [] } = given;
    for (const key of Object.keys(NAMES) as (keyof typeof NAMES)[]) {
      const isInvalid = (text: string): boolean =>
        Buffer.byteLength(text) > NAME_BYTES_MAX || (text === '' && /queue/i.test(key));
      if ([given[key] ?? []].flat().some(isInvalid))
        throw new CheckSetupError(`${NAMES[key]}: expected a name of up to ${NAME_BYTES_MAX} bytes`);
    }
    if (given.properties !== undefined) checkProperties(given.properties);
    // An invalid URL is reported before anything starts.
    serverOf(broker);
    return {
      partitions: 1,
      deadLetterTopics: [deadLetterQueue].flat().map(queueNamed),
      ...(effectsQueue !== undefined && { effectsTopic: queueNamed(effectsQueue) }),
    };
  },
};
