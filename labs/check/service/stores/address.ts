/**
 * Finds the hosts and ports in the connection string of a dependency, and writes the same string with others.
 *
 * Invariants: every host of the string is replaced, and no error contains a part of the string.
 */
import type { Address } from '@mqlab/core/ports/network.ts';
import { CheckSetupError } from '../result.ts';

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
interface Parsed {
  readonly form: 'url' | 'jdbc' | 'r2dbc' | 'go' | 'libpq' | 'ado' | 'list';
  readonly scheme: string;
  readonly hosts: readonly { readonly host: string; readonly port?: string }[];
  readonly user?: string;
  readonly password?: string;
  readonly rawPassword?: string;
  readonly database?: string;
  readonly options: ReadonlyMap<string, string>;
  write(ports: readonly number[]): string;
}

const LOOPBACK = '127.0.0.1';
const HOST = String.raw`(?:\[[\da-f:.]+\]|[\w.-]+)`;
const HOSTS = String.raw`${HOST}(?::\d+)?(?:,${HOST}(?::\d+)?)*`;
const PRODUCTS: readonly (readonly [RegExp, string, number])[] = [
  [/postgres|pgsql|pgx/, 'postgresql', 5432],
  [/mysql|mariadb/, 'mysql', 3306],
  [/redis|valkey/, 'redis', 6379],
  [/mongodb/, 'mongodb', 27017],
  [/sqlserver|mssql/, 'sqlserver', 1433],
  [/oracle/, 'oracle', 1521],
  [/^amqps/, 'amqp', 5671],
  [/^amqp/, 'amqp', 5672],
  [/^nats/, 'nats', 4222],
  [/^(https|wss)/, 'http', 443],
  [/^(http|ws)/, 'http', 80],
];
const TLS_SCHEME = /(^|:)(rediss|valkeys|https|wss|amqps|r2dbcs|tcps)\b/;
const TLS_OPTION = /^(ssl|tls|usessl|requiressl|encrypt|ssl[-_]?mode)$/;
const TLS_VALUE = /^(true|1|yes|strict|mandatory|required?|verify.*|skip-verify)$/i;

export function parseDependency(name: string, text: string): Dependency {
  const fail = (reason: string): never => {
    throw new CheckSetupError(`--dependency ${name}: ${reason}`);
  };
  if (/^mongodb\+srv:/i.test(text)) {
    fail('a mongodb+srv URL finds its hosts in DNS, so they cannot be proxied. Use mongodb://HOST:PORT.');
  }
  const trimmed = text.trim();
  const parsed =
    parseOracle(trimmed) ?? parseUrl(trimmed) ?? parseGoDsn(trimmed) ?? parseList(trimmed) ?? parseKeywords(trimmed);
  const [, product = '', defaultPort] = PRODUCTS.find(([pattern]) => pattern.test(parsed?.scheme ?? '')) ?? [];
  const addresses = (parsed?.hosts ?? []).map(({ host, port }) => ({
    host: host.replace(/^\[|\]$/g, ''),
    port: Number(port || defaultPort),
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
    // Otherwise the driver asks the server for the members of the replica set, and connects to them directly.
    const isDirect = product === 'mongodb' && addresses.length === 1 && !options.has('loadbalanced');
    return isDirect ? withDirectConnection(result) : result;
  };
  return {
    name,
    text,
    address: addresses[0]!,
    addresses,
    product,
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

function tlsAdviceFor({ form, scheme }: Parsed, product: string): string {
  const secure = TLS_SCHEME.exec(scheme)?.[2];
  if (secure !== undefined) return `use ${secure.slice(0, -1)}:// in place of ${secure}://`;
  if (product === 'sqlserver') return form === 'ado' ? 'set Encrypt=False' : 'set encrypt=false';
  if (form === 'ado') return product === 'mysql' ? 'set SslMode=None' : 'set SSL Mode=Disable';
  if (product === 'postgresql') {
    if (scheme.includes('asyncpg')) return 'set ssl=disable';
    return form === 'r2dbc' ? 'set sslMode=disable' : 'set sslmode=disable';
  }
  if (product === 'mysql') {
    if (form === 'go') return 'set tls=false';
    if (form !== 'url') return scheme.includes('mariadb') ? 'set sslMode=disable' : 'set sslMode=DISABLED';
    return scheme.includes('+') ? 'set ssl_disabled=true' : 'remove the ssl option, or set ssl-mode=DISABLED';
  }
  if (product === 'mongodb') return 'set tls=false';
  return form === 'list' && product === 'redis' ? 'set ssl=false' : "turn off TLS in the service's client";
}

function withDirectConnection(url: string): string {
  if (/[?&]directConnection=/i.test(url)) return url.replace(/(?<=[?&]directConnection=)\w*/i, 'true');
  if (url.includes('?')) return `${url}${/[?&]$/.test(url) ? '' : '&'}directConnection=true`;
  return `${url}${/\/\/.*\//.test(url) ? '' : '/'}?directConnection=true`;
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
  try {
    return text && decodeURIComponent(text);
  } catch {
    return text;
  }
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
  return { form: 'go', scheme: 'mysql', hosts: hostsOf(list), user, password, database, options, write };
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
  return { form: 'list', scheme: options.size > 0 ? 'redis' : '', hosts, options, write };
}

/** libpq's `host=a,b port=5432 dbname=shop`, ADO.NET's and ODBC's `Server=host,1433;Database=shop`, and PDO's DSNs. */
function parseKeywords(text: string): Parsed | null {
  const [prefix = '', driver] = /^(pgsql|mysql):/.exec(text) ?? [];
  const body = text.slice(prefix.length);
  const isLibpq = prefix === '' && /^[a-z_]+\s*=/.test(body) && !/;\s*[\w ]+=/.test(body.replace(/'[^']*'/g, ''));
  const pair = isLibpq ? SPACE_PAIR : SEMICOLON_PAIR;
  const options = optionsOf(body, pair, unquoted);
  const hostKey = ['hostaddr', 'host', 'server', 'datasource', 'address', 'addr'].find((key) => options.has(key));
  if (hostKey === undefined) return null;
  const value = options.get(hostKey)!;
  const comma = /^(tcp:)?([\w.-]+|\(local\))(?:\\\w+)?\s*,\s*(\d+)$/i.exec(value);
  const scheme = driver ?? (isLibpq ? 'postgresql' : comma === null ? productOfKeywords(options) : 'sqlserver');
  const path = /(?<=.)\/.*/.exec(value)?.[0] ?? '';
  const given = options.get('port')?.split(',') ?? [];
  const hosts = (
    comma === null ? hostsOf(value.replace(path, '').replace(/^tcp:/i, '')) : [{ host: comma[2]!, port: comma[3] }]
  ).map(({ host, port }, index) => ({
    host: /^(\.|\(local\))$/.test(host) ? 'localhost' : host,
    port: port ?? given[index] ?? given[0],
  }));
  if (/\.(db|sqlite3?)$/i.test(value) && given.length === 0) return null;
  const write = (ports: readonly number[]): string => {
    const isInline = !isLibpq && (path !== '' || /:\d/.test(value) || (ports.length > 1 && scheme === 'postgresql'));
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
  const byPort = PRODUCTS.find(([, , port]) => String(port) === options.get('port'))?.[1];
  if (byPort !== undefined) return byPort;
  if (options.has('host') || options.has('username')) return 'postgresql';
  if (options.has('uid') || options.has('user')) return 'mysql';
  if (options.has('port')) return '';
  return /.\/./.test(options.get('datasource') ?? '') && options.has('userid') ? 'oracle' : 'sqlserver';
}
