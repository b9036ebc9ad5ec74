/** Works out which store a dependency is, and the credentials that are not in its connection string. */

import { connect } from 'node:net';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { smtp } from '../protocols/smtp.ts';
import type { Dependency } from './address.ts';
import type { ServerStore } from './definition.ts';
import { HttpClient } from './http-client.ts';
import { SERVERS } from './list.ts';
import type { Login } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const PROBE_TIMEOUT_MS = 400;
const HTTP_PROBE_TIMEOUT_MS = 5000;

/** `ORDERS_DB_URL` also finds `ORDERS_DB_USER`. */
export function loginOf(dependency: Dependency, address: Address, server: ServerStore, env: Environment): Login {
  const { name } = dependency;
  const own = name.replace(
    /(_?(JDBC_|REACTIVE_)?(UR[LI]S?|DSN|ADDR|ADDRESS|HOSTS?|NODES?|ENDPOINT(_URL)?|CONNECTION_STRING))?$/i,
    '_',
  );
  const variable = (...suffixes: string[]): string | undefined =>
    [own, ...server.variablePrefixes].flatMap((prefix) => suffixes.map((suffix) => env[prefix + suffix])).find(Boolean);
  return {
    name,
    ...address,
    user: dependency.user ?? variable('USERNAME', 'USER'),
    password: dependency.password ?? variable('PASSWORD', 'PASS', 'PWD'),
    database: dependency.database ?? variable('DATABASE', 'DB', 'DBNAME', 'NAME'),
    tls: tlsOf(dependency),
    ...server.login?.(dependency, variable),
  };
}

function tlsOf({ options, requiresTls }: Dependency): Login['tls'] {
  const isUnverified = [...options].some(
    ([key, value]) =>
      /^(require|required|skip-verify)$/i.test(value) ||
      (/insecure|invalidcert|trustserver/.test(key) && /true/i.test(value)),
  );
  return requiresTls ? { rejectUnauthorized: !isUnverified } : undefined;
}

interface Recognized {
  readonly server: ServerStore;
  /** The address is that of its `api`. */
  readonly isHttp: boolean;
}

/** By address: the outcomes of `GET /`, so that a check sends it only once to a server that is up. */
export type Probes = Map<string, Promise<Recognized | undefined>>;

/** Undefined if the dependency is no supported store. Rejects if it has to be probed, and is unreachable. */
export async function serverOf(
  dependency: Dependency,
  address: Address,
  probes?: Probes,
): Promise<Recognized | undefined> {
  const { name, product, text } = dependency;
  const named = SERVERS.find((each) => each.name === product);
  if (named !== undefined) {
    if (named.api === undefined || named.probe === undefined) return { server: named, isHttp: named.api !== undefined };
    // Its drivers use the same scheme for both protocols.
    return (await apiAt(dependency, address, probes).catch(() => undefined)) ?? { server: named, isHttp: false };
  }
  if (product === 'http') {
    // Any other API may be started later, as by --reset.
    const mustBeUp = SERVERS.some(({ api, mentions }) => api !== undefined && mentions.test(name));
    return apiAt(dependency, address, probes).catch((error) => (mustBeUp ? Promise.reject(error) : undefined));
  }
  if (product !== '' || /^(?!tcp:).*:\/\//i.test(text)) return undefined;
  const probed = SERVERS.filter(({ probe }) => probe !== undefined);
  for (const server of new Set([...probed.filter(({ port }) => port === address.port), ...probed])) {
    const response = await exchange(address, server.probe!.request);
    if (smtp.matches(response) === 'yes') return undefined;
    // A server that speaks first greets any request.
    const found = [...probed.filter(({ protocol }) => protocol.speaksFirst === 'server'), server].find(({ probe }) =>
      probe!.matches(response),
    );
    if (found !== undefined) return { server: found, isHttp: false };
    if (response.toString('latin1', 0, 5) === 'HTTP/') return apiAt(dependency, address, probes).catch(() => undefined);
  }
  return undefined;
}

export function apiAt(dependency: Dependency, address: Address, probes?: Probes): Promise<Recognized | undefined> {
  const key = addressText(address);
  const outcome = probes?.get(key) ?? probeApi(dependency, address);
  probes?.set(key, outcome);
  outcome.catch(({ code }: NodeJS.ErrnoException) => code === 'ECONNREFUSED' && probes?.delete(key));
  return outcome;
}

/** Sends `GET /`. That has no credentials, so any certificate will do. */
async function probeApi({ requiresTls }: Dependency, address: Address): Promise<Recognized | undefined> {
  const client = new HttpClient({ ...address, tls: requiresTls ? { rejectUnauthorized: false } : undefined });
  try {
    const response = await client.request('GET', '/', { timeoutMs: HTTP_PROBE_TIMEOUT_MS });
    const server = SERVERS.find(({ api }) => api?.isOwn(response));
    return server && { server, isHttp: true };
  } finally {
    client.close();
  }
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
