/** Parses `--broker URL`, and says why a server cannot be used. No message contains the password. */
import { once } from 'node:events';
import { connect } from 'node:net';
import querystring from 'node:querystring';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { CheckSetupError } from '../../result.ts';
import { CONNECT_MS_MAX } from '../../timing.ts';
import { PROTOCOL_HEADER } from './frames.ts';

export interface AmqpAddress extends Address {
  readonly username: string;
  readonly password: string;
  readonly vhost: string;
}

export const GUEST = { username: 'guest', password: 'guest', vhost: '/' };
const FORM = 'amqp://USER:PASSWORD@HOST:PORT/VHOST';
const PLAIN_PORT =
  'mqlab check reads the AMQP traffic, and does not support TLS. Use the port without TLS, usually 5672.';
const [TLS_ALERT, TLS_HANDSHAKE] = [0x15, 0x16];

/** @throws CheckSetupError */
export function parseAmqpUrl(text: string): AmqpAddress {
  const fail = (problem: string): never => {
    throw new CheckSetupError(`--broker: ${problem}`);
  };
  if (/^amqps:/i.test(text)) fail(`amqps:// needs TLS. ${PLAIN_PORT}`);
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.hostname === '' || url.hash !== '' || /@/.test(url.pathname + url.search))
    return fail(`expected ${FORM}. Percent-encode the characters / ? # and @ in a password.`);
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || 5672),
    username: querystring.unescape(url.username) || GUEST.username,
    password: url.username === '' && url.password === '' ? GUEST.password : querystring.unescape(url.password),
    vhost: querystring.unescape(url.pathname.slice(1)) || GUEST.vhost,
  };
}

/** Why the first bytes of a service are not AMQP 0-9-1, as the rest of a sentence about it. */
export function refusalOf(header: Buffer): string | undefined {
  if (header.equals(PROTOCOL_HEADER)) return undefined;
  if (header[0] === TLS_HANDSHAKE)
    return 'connects with TLS, which mqlab check does not support. Turn TLS off for the check';
  const supported = 'and mqlab check supports only AMQP 0-9-1';
  if (header.toString('latin1', 0, 4) === 'AMQP')
    return `uses ${header[5] === 1 && header[6] === 0 ? 'AMQP 1.0' : 'another version of AMQP'}, ${supported}`;
  // PeerProperties is the first command of that protocol.
  if (header.readUInt32BE(4) === 0x0011_0001) return `uses RabbitMQ's stream protocol, ${supported}`;
  return `sent something else than AMQP to the broker, ${supported}`;
}

/** @param error What the client library made of it. */
export async function explainConnection(address: AmqpAddress, error: Error): Promise<CheckSetupError> {
  const { username, vhost } = address;
  const server = addressText(address);
  const problem = async (): Promise<string> => {
    if (/ACCESS.REFUSED/.test(error.message))
      return `RabbitMQ at ${server} refused the login of the user ${username}. Check the password.${username === 'guest' ? ' By default, guest may connect only from the host of the server.' : ''}`;
    if (/ConnectionOpenOk/.test(error.message))
      return `RabbitMQ at ${server} has no virtual host "${vhost}", or the user ${username} has no permission for it.`;
    const first = await firstBytesOf(address);
    if (typeof first === 'string')
      return `cannot connect to ${server} (${first}). Start RabbitMQ there, or use --broker rabbitmq.`;
    if (first[0] === TLS_ALERT) return `${server} expects TLS. ${PLAIN_PORT}`;
    if (first[0] === 1) return `RabbitMQ at ${server} closed the connection: ${error.message}`;
    return `${server} does not respond to AMQP 0-9-1. It may expect TLS, or be another port, such as that of the management UI.`;
  };
  return new CheckSetupError(`--broker: ${await problem()}`);
}

/** What a server responds to the protocol header, or why it cannot be reached. */
async function firstBytesOf({ host, port }: Address): Promise<Buffer | string> {
  const socket = connect({ host, port, autoSelectFamily: true });
  const signal = AbortSignal.timeout(CONNECT_MS_MAX);
  try {
    await once(socket, 'connect', { signal });
    socket.write(PROTOCOL_HEADER);
    const events = [once(socket, 'data', { signal }), once(socket, 'end', { signal })];
    const [first = Buffer.alloc(0)] = await Promise.race(events).catch(() => []);
    return first;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code?.replace('ABORT_ERR', 'timed out') ?? String(error);
  } finally {
    socket.destroy();
  }
}

/** The user's server, if `--broker` names one. @throws CheckSetupError */
export function serverOf(broker = ''): AmqpAddress | undefined {
  return broker.trim().toLowerCase() === 'rabbitmq' ? undefined : parseAmqpUrl(broker.trim());
}
