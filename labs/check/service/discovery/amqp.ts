/** Points the settings with which a service reaches RabbitMQ at the proxy, whichever server they name. */
import type { Setting } from './application.ts';

const URL_NAME = /(^|_)(RABBIT(MQ)?|AMQP|CLOUDAMQP|RMQ)_(\w+_)?(UR[LI]|DSN|ADDRESS(ES)?|CONNECTION(_STRING)?)$/;
const PART_NAME = /^((?:\w+_)?(?:RABBIT(?:MQ)?|AMQP|RMQ)(?:_SERVER|_SERVICE)?_)(HOST(?:NAME)?|PORT)$/;
/** The service gets these anyway. */
const GIVEN = ['AMQP_URL', 'RABBITMQ_URL', 'SPRING_RABBITMQ_ADDRESSES'];

/** The variables that replace a setting, or undefined if it is not an address of RabbitMQ. */
export function amqpVariablesOf({ name, value, references = [] }: Setting): Record<string, string> | undefined {
  const [, prefix, part] = PART_NAME.exec(name) ?? [];
  const isUrl = /^(py)?amqps?:\/\//i.test(value) || (URL_NAME.test(name) && !/^https?:/i.test(value));
  if (prefix === undefined && !isUrl) return undefined;
  // Spring prefers the addresses to a host and a port.
  if (GIVEN.includes(name) || prefix === 'SPRING_RABBITMQ_') return {};
  if (!isUrl)
    return { [`${prefix}${part === 'PORT' ? 'HOST' : part}`]: '{amqp.host}', [`${prefix}PORT`]: '{amqp.port}' };
  const url = /^[\w.-]+:\d+$/.test(value) ? '{amqp.host}:{amqp.port}' : '{amqp}';
  // The service may also read such a variable itself.
  return Object.fromEntries([name, ...references.filter((each) => URL_NAME.test(each))].map((each) => [each, url]));
}
