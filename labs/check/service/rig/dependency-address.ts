/** Finds the host and port in the address of a dependency, and writes the same address with others in their place. */
import type { Address } from '@mqlab/core/ports/network.ts';
import { CheckSetupError } from '../result.ts';

export interface Dependency {
  /** The environment variable in which the service gets the address. */
  readonly name: string;
  readonly text: string;
  readonly address: Address;
  /** `text` with a port of 127.0.0.1 in place of the address. */
  withPort(port: number): string;
}

const HOST = String.raw`(?<host>\[[\da-f:.]+\]|[\w.-]+)`;
const FORMS = [
  // postgres://user:password@host:5432/db, jdbc:mysql://host/db
  String.raw`(?<head>(?:[a-z][\w+.-]*:)+//(?:[^/?#]*@)?)${HOST}(?::(?<port>\d+))?(?<tail>[/?#;].*)?`,
  // user:password@tcp(host:3306)/db
  String.raw`(?<head>.*\btcp\()${HOST}:(?<port>\d+)(?<tail>\).*)`,
  String.raw`${HOST}:(?<port>\d+)(?<tail>[/,].*)?`,
].map((form) => new RegExp(`^${form}$`, 'i'));
/** libpq's `host=… port=…` and ADO.NET's `Host=…;Port=…`. */
const KEYWORD_HOST = /(?<=\b(?:host|server)=)[\w.-]+/i;
const KEYWORD_PORT = /(?<=\bport=)\d+/i;

const DEFAULT_PORTS: Readonly<Record<string, number>> = {
  postgres: 5432,
  postgresql: 5432,
  mysql: 3306,
  mariadb: 3306,
  redis: 6379,
  rediss: 6379,
  mongodb: 27017,
  amqp: 5672,
  http: 80,
  https: 443,
};

export function parseDependency(name: string, text: string): Dependency {
  const parts = FORMS.map((form) => form.exec(text)?.groups).find((each) => each !== undefined);
  const { head = '', tail = '' } = parts ?? {};
  const scheme = /([a-z]+)(?:\+\w+)?:\/\//i.exec(head)?.[1]?.toLowerCase() ?? '';
  const host = parts === undefined ? KEYWORD_HOST.exec(text)?.[0] : parts.host;
  const port = Number(parts === undefined ? KEYWORD_PORT.exec(text)?.[0] : (parts.port ?? DEFAULT_PORTS[scheme]));
  if (host === undefined || !(port >= 1 && port <= 65_535)) {
    throw new CheckSetupError(
      `--dependency ${name}: expected HOST:PORT or a URL with a port, such as 127.0.0.1:6379 or ` +
        'postgres://app@localhost:5432/shop. A file such as an SQLite database needs no --dependency.',
    );
  }
  return {
    name,
    text,
    address: { host: host.replace(/^\[|\]$/g, ''), port },
    withPort: (other) =>
      parts === undefined
        ? text.replace(KEYWORD_HOST, '127.0.0.1').replace(KEYWORD_PORT, String(other))
        : `${head}127.0.0.1:${other}${tail}`,
  };
}
