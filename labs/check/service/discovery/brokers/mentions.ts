/** Finds the addresses of brokers in any text, by their scheme, their host or their port, and rewrites them. */
import type { Address } from '@mqlab/core/ports/network.ts';
import { type BrokerName, KAFKA, RABBITMQ } from '../../broker-terms.ts';
import { productOf } from '../addresses.ts';
import { DEFAULT_PORTS, type KnownBrokers } from './known.ts';

interface Mention {
  readonly broker: BrokerName;
  readonly start: number;
  readonly end: number;
  readonly scheme: string;
  /** Empty if they are not spelled out. */
  readonly addresses: readonly Address[];
  /** It is the broker's HTTP API, which no proxy stands in for. */
  readonly isApi: boolean;
}

/** The placeholder of each broker's proxy. */
export const PROXIES: Readonly<Record<BrokerName, string>> = { [KAFKA]: 'bootstrap', [RABBITMQ]: 'amqp' };
/** The placeholder of a port of mqlab that resets every connection. */
export const CLOSED = 'closed';

const PLACEHOLDER = String.raw`\{[\w.]+\}`;
const HOST = String.raw`(?:\[[\w:.%]+\]|(?:[\w.-]|\$?${PLACEHOLDER})+)`;
const PORT = String.raw`:(?:\d{2,5}(?!\w|\.\d)|\$?${PLACEHOLDER})`;
const FURTHER = String.raw`(?:\\?["']?\s*[,;]\s*\\?["']?${HOST}${PORT}(?!@))*`;
/** JSON may escape a slash. A password may contain anything but a space or a quote. */
const URL = String.raw`(?<scheme>[\w+.-]+):\\?\/\\?\/(?:(?:(?!:\\?\/\\?\/)[^\s"']){0,999}@)?(?<hosts>${HOST}?(?:${PORT})?${FURTHER.replace('[,;]', ',')})`;
const ADDRESS = new RegExp(
  String.raw`(?<![\w.+-])${URL}|(?<![\w.{}\]-])(?<list>(?:${HOST}|(?<![^\s=]))${PORT}(?!@)${FURTHER})`,
  'gi',
);
const PATH = /^(?:,[\w.-]+(?=[,/]))*(?:\\?[/?](?:(?!\\")[^\s"',;\])}])*)?/;
const OF_MQLAB = new RegExp(String.raw`(^|:)\{(${[...Object.values(PROXIES), CLOSED].join('|')})(\.port)?\}$`);
/** Longer text is data. */
const CHARACTERS_MAX = 256 * 1024;

/** @param isVouchedFor The text is the address of a dependency that the user has named. */
export function mentionsIn(text: string, known: KnownBrokers, isVouchedFor = false): Mention[] {
  const mentions: Mention[] = [];
  for (const match of text.slice(0, CHARACTERS_MAX).matchAll(ADDRESS)) {
    const { scheme = '', list, hosts = list! } = match.groups!;
    // H2 has Kafka's port.
    const isDatabase =
      productOf(scheme) !== undefined || /jdbc:[\w:]*$/.test(text.slice(Math.max(0, match.index - 32), match.index));
    if (match.index < (mentions.at(-1)?.end ?? 0) || (isDatabase && brokerOfScheme(scheme) === undefined)) continue;
    const named = brokerOfScheme(scheme);
    const items = hosts
      .split(/[\\"'\s]*[,;][\\"'\s]*/)
      .filter((each) => !OF_MQLAB.test(each))
      .map((each) => addressOf(each, named === undefined ? 0 : DEFAULT_PORTS[named]))
      .filter((each) => !known.isServed(each));
    const end = match.index + match[0].length;
    const path = PATH.exec(text.slice(end, end + 2000))![0];
    const isHttp = /^(http|ws)s?$/i.test(scheme);
    // Kafka's clients ignore the scheme, so some projects write http://localhost:9092.
    const isApi = isHttp && (isVouchedFor || path !== '' || !items.some(({ port }) => known.onPort(port) === KAFKA));
    const brokers = items.map((each) => named ?? (isApi ? known.apiAt(each) : known.at(each, isVouchedFor)));
    const broker = brokers.find(Boolean);
    if (broker === undefined) continue;
    const addresses = items.every(({ host, port }) => port > 0 && !host.includes('{')) ? items : [];
    mentions.push({
      broker,
      start: match.index,
      end: end + (isAmqp(scheme) ? path.length : 0),
      scheme,
      addresses,
      isApi,
    });
  }
  return mentions;
}

/** The text with a placeholder for each address: the proxy's for the broker of the check, and otherwise a closed port. */
export function rewritten(text: string, mentions: readonly Mention[], own: BrokerName): string {
  const replaced = mentions.reduceRight(
    (rest, mention) => rest.slice(0, mention.start) + replacementOf(mention, own) + rest.slice(mention.end),
    text,
  );
  return replaced.replace(/((?:[\w+]{1,32}:\/\/)?\{(?:bootstrap|amqp|closed)\})(?:["']?\s*[,;]\s*["']?\1)+/g, '$1');
}

/** Whether a rewritten value has nothing left of the original but its syntax. */
export function isOnlyProxy(value: string): boolean {
  return /^\[?["']?([\w+]+:\/\/)?\{[\w.]+\}(:\{[\w.]+\})?["']?\]?$/.test(value);
}

/** The service parses the value, so a scheme stays, unless it asks for TLS or SASL. */
function replacementOf({ broker, scheme, isApi }: Mention, own: BrokerName): string {
  const prefix = scheme && `${scheme}://`;
  if (broker !== own || isApi) return `${prefix}{${CLOSED}}`;
  if (broker === KAFKA) return `${/ssl|sasl|tls/i.test(scheme) ? '' : prefix}{bootstrap}`;
  return isAmqp(scheme) ? '{amqp}' : `${prefix}{amqp.host}:{amqp.port}`;
}

function isAmqp(scheme: string): boolean {
  return /amqp|librabbitmq/i.test(scheme);
}

function brokerOfScheme(scheme: string): BrokerName | undefined {
  if (/amqp|rabbit/i.test(scheme)) return RABBITMQ;
  // In lower case, ssl:// is also that of MQTT and of mail servers.
  return /kafka|redpanda|sasl_|plaintext/i.test(scheme) || scheme === 'SSL' ? KAFKA : undefined;
}

/** The port is 0 if it is unknown. Every `{NAME.host}` is 127.0.0.1. */
function addressOf(item: string, defaultPort: number): Address {
  const [, host, port] = /^\[?(.*?)\]?(?::(\d+|\$?\{[\w.]+\}))?$/.exec(item)!;
  return {
    host: host!.replace(/^\{[\w.]+\.host\}$/, '127.0.0.1'),
    port: port === undefined ? defaultPort : Number(port) || 0,
  };
}
