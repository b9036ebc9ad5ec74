/** Works out which store a dependency is, and the credentials that are not in its connection string. */
import { connect } from 'node:net';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Dependency } from './address.ts';
import type { Login } from './store.ts';

export const SERVERS = ['postgresql', 'mysql', 'redis', 'mongodb'] as const;
export type Server = (typeof SERVERS)[number];
type Environment = Readonly<Record<string, string | undefined>>;

const SQL = ['SPRING_DATASOURCE_', 'SPRING_R2DBC_', 'QUARKUS_DATASOURCE_', 'DB_', 'DATABASE_'];
const PREFIXES: Readonly<Record<Server, readonly string[]>> = {
  postgresql: [...SQL, 'PG', 'PG_', 'POSTGRES_', 'POSTGRESQL_'],
  mysql: [...SQL, 'MYSQL_', 'MARIADB_'],
  redis: ['SPRING_DATA_REDIS_', 'SPRING_REDIS_', 'QUARKUS_REDIS_', 'REDIS_'],
  mongodb: ['SPRING_DATA_MONGODB_', 'SPRING_MONGODB_', 'QUARKUS_MONGODB_', 'MONGODB_', 'MONGO_'],
};
const PROBE_TIMEOUT_MS = 400;
const DEFAULT_PORTS: Readonly<Record<Server, number>> = { postgresql: 5432, mysql: 3306, redis: 6379, mongodb: 27017 };
/** A request that changes nothing, and how its response starts. MySQL speaks first. */
const PROBES: Readonly<Record<Server, readonly [Buffer, (response: Buffer) => boolean]>> = {
  redis: [
    Buffer.from('*1\r\n$4\r\nPING\r\n'),
    (response) => /^(\+PONG|-NOAUTH|-NOPERM|-DENIED)/.test(response.toString()),
  ],
  mysql: [Buffer.alloc(0), isMysqlGreeting],
  // SSLRequest
  postgresql: [Buffer.from('0000000804d2162f', 'hex'), (response) => /^[SN]$/.test(response.toString())],
  // OP_MSG { ping: 1, $db: 'admin' }
  mongodb: [
    Buffer.from(
      '330000000100000000000000dd07000000000000001e0000001070696e67000100000002246462000600000061646d696e0000',
      'hex',
    ),
    (response) => response.length > 16 && response.readInt32LE(12) === 2013,
  ],
};

/** `ORDERS_DB_URL` also finds `ORDERS_DB_USER`. */
export function loginOf(dependency: Dependency, address: Address, server: Server, env: Environment): Login {
  const { name, options, requiresTls } = dependency;
  const own = name.replace(/(_?(JDBC_|REACTIVE_)?(URL|URI|DSN|ADDR|ADDRESS|HOSTS?|CONNECTION_STRING))?$/i, '_');
  const variable = (...suffixes: string[]): string | undefined =>
    [own, ...PREFIXES[server]].flatMap((prefix) => suffixes.map((suffix) => env[prefix + suffix])).find(Boolean);
  const isUnverified = [...options].some(
    ([key, value]) =>
      /^(require|required|skip-verify)$/i.test(value) ||
      (/insecure|invalidcert|trustserver/.test(key) && /true/i.test(value)),
  );
  // The database in a MongoDB URL is often only the one that has the user.
  const mongoDatabase = server === 'mongodb' ? variable('DATABASE', 'DB', 'DB_NAME') : undefined;
  const authSource = options.get('authsource') ?? dependency.database ?? 'admin';
  return {
    name,
    ...address,
    user: dependency.user ?? variable('USERNAME', 'USER'),
    password: dependency.password ?? variable('PASSWORD', 'PASS', 'PWD'),
    database:
      mongoDatabase ??
      dependency.database ??
      (server === 'redis'
        ? variable('DATABASE', 'DB')?.match(/^\d+$/)?.[0]
        : variable('DATABASE', 'DB', 'DBNAME', 'NAME')),
    tls: requiresTls ? { rejectUnauthorized: !isUnverified } : undefined,
    authSource,
  };
}

/** Undefined if the server is no supported store. Rejects if it is unreachable. */
export async function probe(address: Address): Promise<Server | undefined> {
  const servers = Object.keys(PROBES) as Server[];
  const likely = servers.filter((each) => DEFAULT_PORTS[each] === address.port);
  for (const server of new Set([...likely, ...servers])) {
    const [request, matches] = PROBES[server];
    const response = await exchange(address, request);
    if (isMysqlGreeting(response)) return 'mysql';
    if (matches(response)) return server;
    if (response.toString('latin1', 0, 5) === 'HTTP/') return undefined;
  }
  return undefined;
}

function isMysqlGreeting(response: Buffer): boolean {
  return response.length > 20 && response.readUInt16LE(2) === 0 && response[4] === 10;
}

function exchange(address: Address, request: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...address, autoSelectFamily: true, timeout: 10 * PROBE_TIMEOUT_MS });
    let isConnected = false;
    const finish = (response: Buffer = Buffer.alloc(0)): void => {
      socket.destroy();
      if (isConnected) resolve(response);
      else reject(new Error('connect ETIMEDOUT'));
    };
    socket.once('connect', () => {
      isConnected = true;
      socket.setTimeout(PROBE_TIMEOUT_MS).write(request);
    });
    socket.on('error', (error) => !isConnected && reject(error));
    socket
      .once('data', finish)
      .once('timeout', finish)
      .once('close', () => finish());
  });
}
