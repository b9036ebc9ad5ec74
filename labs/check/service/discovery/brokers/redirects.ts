/**
 * Finds the settings that lead to a real broker, and the value that leads to mqlab instead.
 *
 * Invariant: the value decides. A name only adds a setting whose value cannot tell, such as a host without a port.
 */
import type { Address } from '@mqlab/core/ports/network.ts';
import { groupBy } from '@mqlab/core/support/lists.ts';
import { type BrokerName, KAFKA, RABBITMQ } from '../../broker-terms.ts';
import { isDatabaseName } from '../addresses.ts';
import { type Setting, variableOf } from '../application.ts';
import { DEFAULT_PORTS, isLocalHost, type KnownBrokers } from './known.ts';
import { CLOSED, mentionsIn, PROXIES, rewritten } from './mentions.ts';

export interface Redirect {
  readonly setting: Setting;
  readonly broker: BrokerName;
  /** With placeholders. Undefined if the setting is ambiguous. */
  readonly value: string | undefined;
  /** Empty if they are unknown. */
  readonly addresses: readonly Address[];
}

const HINTS: readonly (readonly [BrokerName, RegExp])[] = [
  [
    KAFKA,
    /(^|_)BOOTSTRAP(_?SERVERS?|_ADDRESS)$|^BROKERS$|(^|_)(KAFKA|REDPANDA)_(PORT|(\w*_)?(BOOTSTRAP|BROKERS?|BROKER_LIST|SEEDS|SERVERS?|URL|ADDR|ADDRESS|HOST(S|NAME)?))$/,
  ],
  [
    RABBITMQ,
    /(^|_)(RABBIT(_?MQ)?|(CLOUD)?AMQP|RMQ)_+((\w+_)?(UR[LI]|DSN|ADDR|ADDRESS(ES)?|CONNECTION(_STRING)?)|(SERVER_|SERVICE_)?(HOST(S|_?NAME)?|SERVER|PORT))$/,
  ],
];
const BESIDE_BROKER = /(^|_)(UI|CONNECT|REST|REGISTRY|ZOOKEEPER|MANAGEMENT|ADVERTISED)_/;
const OF_ANY_BROKER = /^(MESSAGE_)?(MQ|BROKER)_HOST(NAME)?$/;
const HOST_WORD = /(?<![A-Z])(HOST(_?NAME)?|SERVER|ADDR(ESS)?|IP|ENDPOINT|UR[LI])S?(?![A-Z])|HOST$/;
const PORT_WORD = /(?<![A-Z])PORT(?![A-Z])|PORT$/;
/** The names of a host and of its port differ only in these words. */
const PART_WORDS = new RegExp(`${HOST_WORD.source}|${PORT_WORD.source}|(?<=_)BROKER$|_`, 'g');
const LISTENING_PORT = /^PORT$|(^|_)(SERVER|HTTP|APP|GRPC|METRICS|LISTEN|JMXREMOTE)_PORT$/;
const BARE_HOST = /^([\w.-]*|\[?[\da-f]*:[\da-f]*:[\da-f:.]*\]?|\{[\w.]+\.host\})$/i;
const BARE_PORT = /^(\d{0,5}|\{[\w.]+\})$/;
/** As in `host=mq;port=5672`, or in JSON. */
const PORT_KEY = /(?<![\w.-])([\w.-]{0,99}port)(?:\\?["']?\s*[=:]|(?<=--[\w.-]+) )\s*\\?["']?(\d{2,5})(?!\w)/gi;

/** @param settings One with an empty value is a variable that the service reads, and that nothing sets. */
export function redirectsOf(settings: readonly Setting[], known: KnownBrokers): Redirect[] {
  const isPort = ({ name, value }: Setting): boolean => PORT_WORD.test(normal(name)) && BARE_PORT.test(value.trim());
  const stems = new Set(settings.filter(isPort).map(({ name }) => stemOf(name)));
  const isHost = (each: Setting): boolean =>
    !isPort(each) &&
    (isBareHost(each, known) || (known.container(each.value) !== undefined && stems.has(stemOf(each.name))));
  const pairs = groupBy(
    settings.filter((each) => isPort(each) || isHost(each)),
    ({ name }) => stemOf(name),
  );
  const ofPairs = [...pairs.values()].flatMap((group) => {
    const [hosts, ports] = [isHost, isPort].map((is) => (group.some(is) ? group.filter(is) : [undefined]));
    return hosts!.flatMap((host) => ports!.flatMap((port) => pairRedirects(host, port, known)));
  });
  const others = settings.filter((each) => !isPort(each) && !isHost(each));
  return [...others.flatMap((each) => textRedirect(each, known) ?? []), ...ofPairs];
}

/** The redirects that a variable achieves. */
export function overridesOf(redirects: readonly Redirect[]): (Redirect & { readonly value: string })[] {
  return redirects.flatMap(({ value, ...rest }) =>
    rest.setting.isFixed || value === undefined ? [] : { ...rest, value },
  );
}

/** The variables that every service of a check on this broker gets. */
export function defaultVariables({
  placeholder,
  variables,
}: {
  readonly placeholder: string;
  readonly variables: readonly string[];
}): Readonly<Record<string, string>> {
  return Object.fromEntries(variables.map((name) => [name, `{${placeholder}}`]));
}

/** What the names of a host and of its port have in common. */
export function stemOf(name: string): string {
  // SERVER_PORT belongs to SERVER_HOST, and not to HOST.
  return normal(name)
    .replace(/^SERVER/, 'server')
    .replace(PART_WORDS, '');
}

export function hintOf(name: string): BrokerName | undefined {
  const words = normal(name);
  if (BESIDE_BROKER.test(words) || isDatabaseName(words)) return undefined;
  return HINTS.find(([, pattern]) => pattern.test(words))?.[0];
}

function normal(name: string): string {
  return variableOf(name.replace(/^-+D?(?=[a-z])/, ''));
}

/** A word such as `kafka` may also select a product, or name a user. */
function isBareHost({ name, value }: Setting, known: KnownBrokers): boolean {
  const host = value.trim();
  if (!BARE_HOST.test(host) || /^(\d+|true|false)$/i.test(host)) return false;
  if (host === '') return /HOST(_?NAME)?$/.test(normal(name));
  if (HOST_WORD.test(normal(name)) || hintOf(name) !== undefined) return true;
  return isLocalHost(host) || host.includes('{') || (host.includes('.') && known.onHost(host) !== undefined);
}

function textRedirect(setting: Setting, known: KnownBrokers): Redirect | undefined {
  const { name, value } = setting;
  // Redpanda also serves a Schema Registry, which has its own placeholder.
  const mentions = mentionsIn(value, known).filter(({ isApi }) => !(isApi && /registry/i.test(name)));
  const hint = hintOf(name);
  if (mentions.length > 0) {
    const { broker } = mentions.find((each) => each.broker !== known.own) ?? mentions[0]!;
    const addresses = mentions.every((each) => each.addresses.length > 0)
      ? mentions.flatMap((each) => each.addresses)
      : [];
    return { setting, broker, value: rewritten(value, mentions, known.own), addresses };
  }
  const listed = [...value.matchAll(/(?<![\w.])([\w.]+):(\d+)(?![\w@])/g)];
  const isServed =
    listed.length > 0 && listed.every(([, host, port]) => known.isServed({ host: host!, port: Number(port) }));
  const isLeftOut = /[{$]|^(\d+|true|false)$|^(?!tcp:)[a-z][\w+]*:\/\/|^\//i.test(value.trim());
  if (hint !== undefined && !isServed && !isLeftOut && (value !== '' || setsUnset(hint, known)))
    return { setting, broker: hint, value: whole(value, hint, known), addresses: [] };
  // A number under a name that does not say what it is, or a port whose host is elsewhere in the text.
  const ports = [[name, /^\d+$/.exec(value)?.[0]], ...[...value.matchAll(PORT_KEY)].map((match) => match.slice(1))];
  const broker = ports.map(([key, port]) => brokerOnLonePort(key!, Number(port), known)).find(Boolean);
  return broker && { setting, broker, value: undefined, addresses: [] };
}

/** Setting a variable of the other broker could turn a feature on, and `--port` already serves a default. */
function setsUnset(broker: BrokerName, known: KnownBrokers): boolean {
  return broker === known.own && !known.hasFixedPort;
}

/** The brackets and quotes of a list stay. */
function whole(value: string, broker: BrokerName, known: KnownBrokers): string {
  const isAddress = /^[\w.-]+:\d+(,|$)/.test(value);
  const own = broker === RABBITMQ && isAddress ? '{amqp.host}:{amqp.port}' : `{${PROXIES[broker]}}`;
  const target = broker === known.own ? own : `{${CLOSED}}`;
  const quote = /^\[\s*(["']?).*\]$/s.exec(value.trim())?.[1];
  return quote === undefined ? target : `[${quote}${target}${quote}]`;
}

function brokerOnLonePort(name: string, port: number, known: KnownBrokers): BrokerName | undefined {
  if (known.isServed({ host: 'localhost', port })) return undefined;
  // Many services listen on 9092 themselves.
  return port === DEFAULT_PORTS[KAFKA] && LISTENING_PORT.test(normal(name)) ? undefined : known.onPort(port);
}

function pairRedirects(host: Setting | undefined, port: Setting | undefined, known: KnownBrokers): Redirect[] {
  const [hostText, portText] = [host, port].map((each) => each?.value.trim() ?? '') as [string, string];
  const name = hostText.replace(/^\{.*|^$/, 'localhost').replace(/^\[|\]$/g, '');
  const hint = [host, port].map((each) => each && hintOf(each.name)).find(Boolean);
  const address = { host: name, port: Number(portText) };
  let broker: BrokerName | undefined;
  if (portText.includes('{')) broker = isLocalHost(name) ? undefined : (known.onHost(name) ?? hint);
  else if (portText !== '') {
    const isOwn =
      LISTENING_PORT.test(normal(port!.name)) && isLocalHost(name) && known.onPort(address.port) === undefined;
    const isLone = host === undefined || hostText === '0.0.0.0' || isOwn;
    broker = (isLone ? brokerOnLonePort(port!.name, address.port, known) : known.at(address)) ?? hint;
  } else if (host !== undefined && !isDatabaseName(host.name)) {
    broker = known.onHost(name) ?? hint ?? (OF_ANY_BROKER.test(normal(host.name)) ? known.own : undefined);
  }
  if (broker === undefined) return [];
  address.port ||= DEFAULT_PORTS[broker];
  if (known.isServed(address) || (hostText + portText === '' && !setsUnset(broker, known))) return [];
  const target = broker === known.own ? PROXIES[broker] : CLOSED;
  const values = [
    [host, port !== undefined || takesOnlyHost(host!, broker, known) ? `{${target}.host}` : `{${target}}`],
    [port, `{${target}.port}`],
  ] as const;
  return values.flatMap(([setting, value]) =>
    setting === undefined || setting.value.includes('{') ? [] : { setting, broker, value, addresses: [address] },
  );
}

/** A Kafka client accepts a port in its host. With a closed port there, the default port cannot be reached either. */
function takesOnlyHost({ name, value }: Setting, broker: BrokerName, known: KnownBrokers): boolean {
  if (broker !== known.own) return false;
  if (broker === KAFKA) return known.container(value) !== undefined && /HOST(_?NAME)?$/.test(normal(name));
  return !/(UR[LI]|DSN|ADDRESSES|CONNECTION(_STRING)?)$/.test(normal(name));
}
