/**
 * Finds the hosts and ports in the connection string of a dependency, and writes the same string with others.
 *
 * Invariants: every host of the string is replaced, and no error contains a part of the string.
 */

import type { Address } from '@mqlab/core/ports/network.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { CheckSetupError } from '../result.ts';
import type { Form, Product, Written } from './definition.ts';
import { FILE_STORE, SERVERS } from './list.ts';

export interface Dependency {
  /** The environment variable in which the service gets the address. */
  readonly name: string;
  readonly text: string;
  /** The first of `addresses`. */
  readonly address: Address;
  readonly addresses: Address[];
  /** Such as `postgresql`, `mysql`, `redis`, `mongodb` or `sqlserver`. Empty if the string does not say. */
  readonly product: string;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  /** The query parameters or keywords, by lower-case name without spaces. */
  readonly options: ReadonlyMap<string, string>;
  /** The passwords in `text`, as written and decoded. */
  readonly secrets: string[];
  readonly requiresTls: boolean;
  /** The change to this form of string that turns TLS off, such as `add sslmode=disable`. */
  readonly tlsAdvice: string;
  /** `text` with this port of 127.0.0.1 in place of every address. */
  withPort(port: number): string;
  /** `text` with a port of 127.0.0.1 in place of each address. */
  withPorts(ports: readonly number[]): string;
}

/** What one syntax reads from a string. */
interface Parsed extends Written {
  readonly hosts: readonly { readonly host: string; readonly port?: string }[];
  readonly user?: string;
  readonly password?: string;
  readonly rawPassword?: string;
  readonly database?: string;
  write(ports: readonly number[]): string;
}

const LOOPBACK = '127.0.0.1';
const HOST = String.raw`(?:\[[\da-f:.]+\]|[\w.-]+)`;
const HOSTS = String.raw`${HOST}(?::\d+)?(?:,${HOST}(?::\d+)?)*`;
/** The stores, and what mqlab proxies without reading it. */
const PRODUCTS: readonly Product[] = [
  ...SERVERS,
  {
    ...{ name: 'sqlserver', port: 1433, schemes: /sqlserver|mssql/ },
    tlsAdvice: ({ form }) => (form === 'ado' ? 'set Encrypt=False' : 'set encrypt=false'),
  },
  { name: 'oracle', port: 1521, schemes: /oracle/, tlsSchemes: ['tcps'] },
  { name: 'amqp', port: 5671, schemes: /^amqps/, tlsSchemes: ['amqps'] },
  { name: 'amqp', port: 5672, schemes: /^amqp/ },
  { name: 'smtp', port: 465, schemes: /^smtps/, tlsSchemes: ['smtps'] },
  { name: 'smtp', port: 25, schemes: /^smtp/ },
  { name: 'nats', port: 4222, schemes: /^nats/ },
  { name: 'http', port: 443, schemes: /^(https|wss)/, tlsSchemes: ['https', 'wss'] },
  { name: 'http', port: 80, schemes: /^(http|ws)/ },
];
const TLS_SCHEME = new RegExp(`(^|:)(r2dbcs|${PRODUCTS.flatMap(({ tlsSchemes = [] }) => tlsSchemes).join('|')})\\b`);
const TLS_OPTION = /^(ssl|tls|secure|usessl|requiressl|encrypt|ssl[-_]?mode|channel_?binding)$/;
const TLS_VALUE = /^(true|1|yes|strict|mandatory|required?|verify.*|skip-verify)$/i;

export function parseDependency(name: string, text: string): Dependency {
  const fail = (reason: string): never => {
    throw new CheckSetupError(`--dependency ${name}: ${reason}`);
  };
  for (const problem of PRODUCTS.flatMap((each) => each.whyUnproxied?.(text) ?? [])) fail(problem);
  const trimmed = text.trim();
  const parsed =
    parseOracle(trimmed) ?? parseUrl(trimmed) ?? parseGoDsn(trimmed) ?? parseList(trimmed) ?? parseKeywords(trimmed);
  const product = PRODUCTS.find(({ schemes }) => schemes.test(parsed?.scheme ?? ''));
  const addresses = (parsed?.hosts ?? []).map(({ host, port }) => ({
    host: host.replace(/^\[|\]$/g, ''),
    port: Number(port || product?.port),
  }));
  const isValid = ({ host, port }: Address): boolean => /^[\w.:-]+$/.test(host) && port >= 1 && port <= 65_535;
  if (parsed === null || addresses.length === 0 || !addresses.every(isValid)) {
    return fail(
      'expected HOST:PORT or a URL with a port, such as 127.0.0.1:6379 or postgres://app@localhost:5432/shop. ' +
        'A Unix socket cannot be proxied. A file such as an SQLite database needs no --dependency.',
    );
  }
  const { options, scheme } = parsed;
  const option = (...names: string[]): string | undefined => names.map((each) => options.get(each)).find(Boolean);
  const password = parsed.password ?? option('password', 'pwd');
  const written = /(?:password|pwd)\s*=\s*([^;&,\s]+)/i.exec(text)?.[1];
  const others = [...options].filter(([key]) => /password|secret|token/.test(key)).map(([, value]) => value);
  const withPorts = (ports: readonly number[]): string => {
    const result = parsed.write(ports);
    return (addresses.length === 1 && product?.pinned?.(result, parsed)) || result;
  };
  return {
    name,
    text,
    address: addresses[0]!,
    addresses,
    product: product?.name ?? '',
    user: parsed.user || option('user', 'username', 'userid', 'uid'),
    password,
    database:
      parsed.database || option('dbname', 'database', 'databasename', 'initialcatalog', 'defaultdatabase', 'db'),
    options,
    secrets: [...new Set([parsed.rawPassword, password, written, ...others])].filter((each): each is string => !!each),
    requiresTls:
      TLS_SCHEME.test(scheme) || [...options].some(([key, value]) => TLS_OPTION.test(key) && TLS_VALUE.test(value)),
    tlsAdvice: tlsAdviceFor(parsed, product),
    withPort: (port) => withPorts(addresses.map(() => port)),
    withPorts,
  };
}

function tlsAdviceFor(written: Written, product: Product | undefined): string {
  const secure = TLS_SCHEME.exec(written.scheme)?.[2];
  if (secure !== undefined) return `use ${secure.slice(0, -1)}:// in place of ${secure}://`;
  const general = written.form === 'ado' ? 'set SSL Mode=Disable' : "turn off TLS in the service's client";
  return product?.tlsAdvice?.(written) ?? general;
}

/** The name of the product whose customary syntax this is, or an empty string. */
function impliedBy(form: Form, options: Written['options']): string {
  return PRODUCTS.find((each) => each.isImpliedBy?.({ form, options }))?.name ?? '';
}

function hostsOf(list: string): Parsed['hosts'] {
  return list.split(',').map((each) => {
    const [, host, port] = /^(.*?)(?::(\d+))?$/.exec(each.trim())!;
    return { host: host!, port };
  });
}

function proxied(ports: readonly number[]): string {
  return ports.map((port) => `${LOOPBACK}:${port}`).join(',');
}

function decoded(text: string | undefined): string | undefined {
  return text && (attempt(() => decodeURIComponent(text)) ?? text);
}

function optionsOf(text: string, pair: RegExp, decode: (value: string) => string | undefined): Map<string, string> {
  const pairs = [...text.matchAll(pair)];
  return new Map(pairs.map(([, key, value]) => [key!.toLowerCase().replaceAll(' ', ''), decode(value!.trim()) ?? '']));
}

const QUERY_PAIR = /[?&]([^=&?]+)=([^&]*)/g;
const SEMICOLON_PAIR = /(?:^|;)\s*([^=;]+)=\s*(\{(?:[^}]|\}\})*\}|"(?:[^"]|"")*"|'(?:[^']|'')*'|[^;]*)/dg;
const SPACE_PAIR = /(?:^|\s)(\w+)\s*=\s*('(?:[^'\\]|\\.)*'|\S*)/dg;

function unquoted(value: string): string {
  if (!/^(\{.*\}|".*"|'.*')$/.test(value)) return value;
  return value.slice(1, -1).replaceAll(value.at(-1)!.repeat(2), value.at(-1)!).replaceAll("\\'", "'");
}

/** `postgres://user:password@a:5432,b/db`, `jdbc:mysql://host/db` and `jdbc:sqlserver://host;password=p@ss`. */
function parseUrl(text: string): Parsed | null {
  const [prefix, scheme] = /^((?:[a-z][\w+.-]*:)+)\/\//i.exec(text) ?? [];
  if (prefix === undefined) return null;
  const rest = text.slice(prefix.length);
  const tail = String.raw`(?<hosts>${HOSTS})(?<instance>\\\w+)?(?<tail>[/?#;].*)?$`;
  // A password may contain unescaped delimiters, and a property after the host may contain `@`.
  const forms = [String.raw`(?=[^@]*;[\w ]+=)`, '(?:(?<userinfo>[^/?#]*)@)?', '(?<userinfo>[^/:]*:.*)@'];
  const groups = forms.map((form) => new RegExp(`^${form}${tail}`, 'i').exec(rest)?.groups).find(Boolean);
  if (groups === undefined) return null;
  const { userinfo, hosts, tail: after = '' } = groups;
  const [, user, rawPassword] = /^([^:]*)(?::(.*))?$/.exec(userinfo ?? '')!;
  const options = after.startsWith(';')
    ? optionsOf(after, SEMICOLON_PAIR, unquoted)
    : optionsOf(after, QUERY_PAIR, decoded);
  const port = options.get('portnumber') ?? options.get('port');
  // A named instance has a dynamic port, and a `host` parameter overrides the host.
  if (options.has('host') || (groups.instance !== undefined && !/:\d/.test(hosts!) && port === undefined)) return null;
  return {
    form: /^jdbc:/i.test(text) ? 'jdbc' : /^r2dbc/i.test(text) ? 'r2dbc' : 'url',
    scheme: scheme!.toLowerCase(),
    hosts: hostsOf(hosts!).map((each) => ({ ...each, port: port ?? each.port })),
    user: decoded(user),
    password: decoded(rawPassword),
    rawPassword,
    database: decoded(/^\/([^?#;]*)/.exec(after)?.[1]),
    options,
    write: (ports) =>
      `${prefix}${userinfo === undefined ? '' : `${userinfo}@`}${proxied(ports)}` +
      after.replace(/(?<=[?&;]port(?:Number)?=)\d+/i, String(ports[0])),
  };
}

/** `jdbc:oracle:thin:user/password@//host:1521/service`, the same with `:SID`, and a connect descriptor. */
function parseOracle(text: string): Parsed | null {
  const start = /^(?:jdbc:oracle:\w+:)(?:([^/@]+)\/(.*))?@|^([\w$#]+)\/([^(]*)@(?!tcp\()/i.exec(text);
  if (start === null && !/\(\s*DESCRIPTION\s*=/i.test(text)) return null;
  const rest = text.slice(start?.[0].length ?? 0);
  const common = {
    form: 'jdbc',
    scheme: /\btcps\b/i.test(rest) ? 'oracle:tcps' : 'oracle',
    user: start?.[1] ?? start?.[3],
    password: start?.[2] ?? start?.[4],
    options: optionsOf(text.replace(/\(.*\)/, ''), text.includes(';') ? SEMICOLON_PAIR : QUERY_PAIR, unquoted),
  } as const;
  const [hostPattern, portPattern] = [/(?<=\(\s*HOST\s*=\s*)[^\s)]+/gi, /(?<=\(\s*PORT\s*=\s*)\d+/gi];
  const [hosts, given] = [rest.match(hostPattern), rest.match(portPattern)];
  if (hosts !== null) {
    if (hosts.length !== given?.length) return null;
    const write = (ports: readonly number[]): string => {
      const left = [...ports];
      return text.replace(hostPattern, LOOPBACK).replace(portPattern, () => String(left.shift()));
    };
    return { ...common, hosts: hosts.map((host, index) => ({ host, port: given[index] })), write };
  }
  const parts = new RegExp(`^((?:tcps?:)?//)?(${HOSTS})([/:?].*)?$`, 'i').exec(rest);
  // A name alone is an alias from tnsnames.ora.
  if (parts === null || !/[:/]/.test(rest)) return null;
  const [, slashes = '', list, tail = ''] = parts;
  return { ...common, hosts: hostsOf(list!), write: (ports) => `${start![0]}${slashes}${proxied(ports)}${tail}` };
}

/** go-sql-driver's `user:password@tcp(host:3306)/db`. */
function parseGoDsn(text: string): Parsed | null {
  const form = String.raw`^((?:\w+://)?(?:([^:]*)(?::(.*))?@)?(?:tcp[46]?)?\()(${HOSTS})(\)(?:/([^?]*))?.*)$`;
  const [, head, user, password, list, tail, database] = new RegExp(form, 'i').exec(text) ?? [];
  if (list === undefined) return null;
  const options = optionsOf(tail!, QUERY_PAIR, decoded);
  const write = (ports: readonly number[]): string => `${head}${proxied(ports)}${tail}`;
  return {
    form: 'go',
    scheme: impliedBy('go', options),
    hosts: hostsOf(list),
    user,
    password,
    database,
    options,
    write,
  };
}

/** `host:6379`, `host:1521/service`, and StackExchange.Redis's `a:6379,b:6380,password=secret`. */
function parseList(text: string): Parsed | null {
  const path = new RegExp(String.raw`^(${HOST}:\d+)(/.*)$`, 'i').exec(text);
  const items = path === null ? text.split(',') : [path[1]!];
  const isHost = (item: string): boolean => new RegExp(String.raw`^\s*${HOST}(:\d+)?\s*$`, 'i').test(item);
  if (!isHost(items[0]!) || !items.every((item) => isHost(item) || /^\s*\w+=/.test(item))) return null;
  const options = optionsOf(path === null ? text : '', /,\s*(\w+)=([^,]*)/g, (value) => value);
  const write = (ports: readonly number[]): string => {
    const left = [...ports];
    return items.map((item) => (isHost(item) ? proxied(left.splice(0, 1)) : item)).join(',') + (path?.[2] ?? '');
  };
  const hosts = hostsOf(items.filter(isHost).join(','));
  return { form: 'list', scheme: impliedBy('list', options), hosts, options, write };
}

/** libpq's `host=a,b port=5432 dbname=shop`, ADO.NET's and ODBC's `Server=host,1433;Database=shop`, and PDO's DSNs. */
function parseKeywords(text: string): Parsed | null {
  const driver = PRODUCTS.find(({ pdo }) => pdo !== undefined && text.startsWith(`${pdo}:`))?.pdo;
  const prefix = driver === undefined ? '' : `${driver}:`;
  const body = text.slice(prefix.length);
  const isLibpq = prefix === '' && /^[a-z_]+\s*=/.test(body) && !/;\s*[\w ]+=/.test(body.replace(/'[^']*'/g, ''));
  const pair = isLibpq ? SPACE_PAIR : SEMICOLON_PAIR;
  const options = optionsOf(body, pair, unquoted);
  const hostKey = ['hostaddr', 'host', 'server', 'datasource', 'address', 'addr'].find((key) => options.has(key));
  if (hostKey === undefined) return null;
  const value = options.get(hostKey)!;
  const comma = /^(tcp:)?([\w.-]+|\(local\))(?:\\\w+)?\s*,\s*(\d+)$/i.exec(value);
  const scheme =
    driver ?? (isLibpq ? impliedBy('libpq', options) : comma === null ? productOfKeywords(options) : 'sqlserver');
  const path = /(?<=.)\/.*/.exec(value)?.[0] ?? '';
  const given = options.get('port')?.split(',') ?? [];
  const hosts = (
    comma === null ? hostsOf(value.replace(path, '').replace(/^tcp:/i, '')) : [{ host: comma[2]!, port: comma[3] }]
  ).map(({ host, port }, index) => ({
    host: /^(\.|\(local\))$/.test(host) ? 'localhost' : host,
    port: port ?? given[index] ?? given[0],
  }));
  if (FILE_STORE.extension.test(value) && given.length === 0) return null;
  const write = (ports: readonly number[]): string => {
    const isList = ports.length > 1 && PRODUCTS.some((each) => each.name === scheme && each.listsPortsInline);
    const isInline = !isLibpq && (path !== '' || /:\d/.test(value) || isList);
    const hasPortKey = options.has('port') || (!isInline && scheme !== 'sqlserver');
    const values = new Map([[hostKey, isInline ? proxied(ports) + path : ports.map(() => LOOPBACK).join(',')]]);
    if (scheme === 'sqlserver' && !hasPortKey) values.set(hostKey, `${comma?.[1] ?? ''}${LOOPBACK},${ports[0]}`);
    const port = isLibpq ? ports.join(',') : String(ports[0]);
    values.set('port', port);
    let result = body;
    for (const match of [...body.matchAll(pair)].reverse()) {
      const [start, end] = match.indices![2]!;
      const replacement = values.get(match[1]!.toLowerCase().replaceAll(' ', ''));
      if (replacement !== undefined) result = result.slice(0, start) + replacement + result.slice(end);
    }
    if (!hasPortKey || options.has('port')) return prefix + result;
    return (
      prefix + (isLibpq ? `${result} port=${port}` : `${result.replace(/;$/, '')};${prefix ? 'port' : 'Port'}=${port}`)
    );
  };
  return { form: isLibpq || prefix !== '' ? 'libpq' : 'ado', scheme, hosts, options, write };
}

/** ADO.NET strings do not name their provider, but each provider has its customary keywords. */
function productOfKeywords(options: ReadonlyMap<string, string>): string {
  const driver = options.get('driver')?.toLowerCase().replaceAll(' ', '');
  if (driver !== undefined) return driver;
  const named = PRODUCTS.find(({ port }) => String(port) === options.get('port'))?.name ?? impliedBy('ado', options);
  if (named !== '' || options.has('port')) return named;
  return /.\/./.test(options.get('datasource') ?? '') && options.has('userid') ? 'oracle' : 'sqlserver';
}
