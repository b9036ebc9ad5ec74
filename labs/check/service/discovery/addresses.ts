/** Decides what a setting is the address of, from its name and its value. */

import { parseDependency } from '../stores/address.ts';
import { anyOf, type ServerStore } from '../stores/definition.ts';
import { FILE_STORE, SERVERS } from '../stores/list.ts';

type Meaning =
  | { readonly kind: 'database' | 'service'; readonly hosts: readonly string[]; readonly isLoopback: boolean }
  | { readonly kind: 'file'; readonly path: string }
  /** A database that no proxy can stand in front of. */
  | { readonly kind: 'unproxied'; readonly reason: string };

const PRODUCTS: readonly Pick<ServerStore, 'mentions' | 'schemes' | 'urlScheme' | 'port' | 'needsPort'>[] = [
  ...SERVERS,
  { mentions: /mssql|sql_?server/i, schemes: /mssql|sqlserver/, urlScheme: 'sqlserver', port: 1433 },
];
const SCHEMES = anyOf(PRODUCTS.map(({ schemes }) => schemes));
export const DATABASE_PORTS = PRODUCTS.map(({ port }) => port);
const OTHER_STORES = 'oracle|cassandra|scylla|couch|cockroach|neo4j|elastic|memcache|influx';
const DATABASE_NAME = new RegExp(`(^|_)(DB|DATABASE|DATASOURCE|SQL)(_|$)|ConnectionString|${OTHER_STORES}`, 'i');
const DATABASE_SCHEME = new RegExp(`^(jdbc:|r2dbc:|[\\w+:.-]*(${SCHEMES}|${OTHER_STORES})[\\w+]*:(//|host=))`, 'i');
const DATABASE_SYNTAX =
  /@tcp\(|^(?=.*\b(host|server|data source)\s*=)(?=.*\b(dbname|database|initial catalog|user id|username|uid)\s*=)/i;
/** Settings of tools, which the service does not use. */
const UNRELATED =
  /^(npm_|yarn_|pip_|uv_|s?ccache|cargo_|mqlab_|otel_)|(^|_)(https?|all|no|ftp)_proxy$|(^|_)(apm|index|mirror|registry|password|secret|token)(_url)?$/i;
const NOT_CALLED =
  /(^|_)(APP|PUBLIC|FRONTEND|CORS|ORIGINS?|REDIRECT|CALLBACK|SENTRY|ZIPKIN|JAEGER|OTLP|TRACING|MANAGEMENT|EUREKA|PROXY)_(BASE_)?(UR[LI]|DSN|ENDPOINT)$|^(BASE_)?URL$|CORS|ORIGIN|OTLP|ZIPKIN|EUREKA|OAUTH|OIDC|SWAGGER|SPRINGDOC/;

/** @param text A name, or a port. */
export function productOf(text: string): { readonly scheme: string; readonly port: number | undefined } | undefined {
  const found = PRODUCTS.find(
    ({ mentions, port, needsPort }) => mentions.test(text) || (!needsPort && text === String(port)),
  );
  return found && { scheme: found.urlScheme, port: found.needsPort ? undefined : found.port };
}

export function isDatabaseName(name: string): boolean {
  return !UNRELATED.test(name) && (DATABASE_NAME.test(name) || productOf(name) !== undefined);
}

/** By its spelling alone. No name is resolved. */
export function isLoopbackHost(host: string): boolean {
  return /^((.+\.)?localhost\.?|(::ffff:)?127(\.\d{1,3}){3}|0\.0\.0\.0|[0:]*:0*1)$/i.test(host.replace(/^\[|\]$/g, ''));
}

export function meaningOf(name: string, value: string): Meaning | undefined {
  if (UNRELATED.test(name)) return undefined;
  const path = FILE_STORE.pathIn(value);
  // A setting of a database server, such as POSTGRES_DB=shop.db, is not a file.
  const isFile = FILE_STORE.mentions.test(name + value) || (isDatabaseName(name) && productOf(name) === undefined);
  if (path !== undefined && isFile)
    return path === '' ? { kind: 'unproxied', reason: 'is in memory' } : { kind: 'file', path };
  if (/^(jdbc|r2dbc):(h2|hsqldb|derby|tc):(?!tcp:|hsql:|\/\/\w)/i.test(value))
    return { kind: 'unproxied', reason: 'is embedded in the service' };
  const isAddress = /^(\w+:\/\/|[\w.[\]:-]+:\d+(,|\/|$))/.test(value) && !/^\d+:\d+$/.test(value);
  const isDatabase =
    DATABASE_SCHEME.test(value) ||
    DATABASE_SYNTAX.test(value) ||
    (isAddress && isDatabaseName(name) && !/^(file|s3|gs):/.test(value));
  if (!isDatabase && (!/^(https?|nats):\/\//.test(value) || NOT_CALLED.test(name))) return undefined;
  const kind = isDatabase ? 'database' : 'service';
  try {
    const hosts = parseDependency(name, value).addresses.map(({ host }) => host);
    return { kind, hosts, isLoopback: hosts.every(isLoopbackHost) };
  } catch {
    if (!isDatabase) return undefined;
    if (/^[\w+:]+:\/\/([^/]*@)?(\/|%2F)|\bhost=(\/|%2F)/i.test(value))
      return { kind: 'unproxied', reason: 'is reached by a Unix socket' };
    // An address that cannot be parsed, such as a mongodb+srv URL, may still be that of production.
    const isLocal = /(\/\/|@|=)(localhost|127\.0\.0\.1)([:/;\\]|$)/.test(value) && !/[?&]host=/.test(value);
    return isLocal ? { kind: 'unproxied', reason: 'has no port' } : { kind, hosts: [], isLoopback: false };
  }
}
