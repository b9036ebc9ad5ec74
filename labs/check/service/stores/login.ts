/** Works out which store a dependency is, and the credentials that are not in its connection string. */

import { connect } from 'node:net';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Dependency } from './address.ts';
import type { ServerStore } from './definition.ts';
import { SERVERS } from './list.ts';
import type { Login } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const PROBE_TIMEOUT_MS = 400;

/** `ORDERS_DB_URL` also finds `ORDERS_DB_USER`. */
export function loginOf(dependency: Dependency, address: Address, server: ServerStore, env: Environment): Login {
  const { name, options, requiresTls } = dependency;
  const own = name.replace(/(_?(JDBC_|REACTIVE_)?(URL|URI|DSN|ADDR|ADDRESS|HOSTS?|CONNECTION_STRING))?$/i, '_');
  const variable = (...suffixes: string[]): string | undefined =>
    [own, ...server.variablePrefixes].flatMap((prefix) => suffixes.map((suffix) => env[prefix + suffix])).find(Boolean);
  const isUnverified = [...options].some(
    ([key, value]) =>
      /^(require|required|skip-verify)$/i.test(value) ||
      (/insecure|invalidcert|trustserver/.test(key) && /true/i.test(value)),
  );
  return {
    name,
    ...address,
    user: dependency.user ?? variable('USERNAME', 'USER'),
    password: dependency.password ?? variable('PASSWORD', 'PASS', 'PWD'),
    database: dependency.database ?? variable('DATABASE', 'DB', 'DBNAME', 'NAME'),
    tls: requiresTls ? { rejectUnauthorized: !isUnverified } : undefined,
    ...server.login?.(dependency, variable),
  };
}

/** Undefined if the dependency is no supported store. Rejects if it has to be probed, and is unreachable. */
export async function serverOf(
  { product, text }: Dependency,
  address: Address,
  servers = SERVERS,
): Promise<ServerStore | undefined> {
  const named = servers.find(({ name }) => name === product);
  if (named !== undefined) return named;
  const isBare = product === '' && !text.includes('://');
  const candidates = servers.filter(({ protocol }) => isBare || protocol.name === product);
  let isHttp = false;
  for (const server of new Set([...candidates.filter(({ port }) => port === address.port), ...candidates])) {
    if (isHttp && server.protocol.name !== 'http') continue;
    const response = await exchange(address, server.probe.request);
    // A server that speaks first greets any request.
    const found = [...candidates.filter(({ protocol }) => protocol.speaksFirst === 'server'), server].find(
      ({ probe }) => probe.matches(response),
    );
    if (found !== undefined) return found;
    isHttp ||= response.toString('latin1', 0, 5) === 'HTTP/';
  }
  return undefined;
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
