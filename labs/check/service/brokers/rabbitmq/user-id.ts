/**
 * RabbitMQ validates the property `user_id` against the login, which the proxy has replaced. So the proxy validates it,
 * and the property passes through the server in a header.
 *
 * Invariant: the service never sees that header.
 */
import { GUEST } from './address.ts';
import { encodeTable, entriesFor, entriesOf, longBytes, shortString, tableOf } from './fields.ts';
import { type Command, withProperties } from './frames.ts';
import type { MethodOf } from './methods.ts';

const CARRIER = 'x-mqlab-user-id';
const LENGTH_BYTES = 4;

/** Undefined if the service's real user is unknown, as when it logs in with the URL that mqlab has given it. */
export function userOf({ mechanism, response }: MethodOf<'connection.start-ok'>): string | undefined {
  const user = mechanism === 'AMQPLAIN' ? tableOf(response).LOGIN : response.toString().split('\0')[1];
  return typeof user === 'string' && user !== GUEST.username ? user : undefined;
}

/** RabbitMQ's error for a message that names another user than its publisher. */
export function userIdError({ content }: Command, user: string | undefined): string | undefined {
  const { userId } = content!.properties;
  if (user === undefined || userId === undefined || userId === user) return undefined;
  return `PRECONDITION_FAILED - user_id property set to '${userId}' but authenticated user was '${user}'`;
}

export function hideUserId(command: Command): Command {
  const { userId } = command.content!.properties;
  if (userId === undefined) return command;
  const carrier = encodeTable(entriesFor({ [CARRIER]: userId }));
  return withProperties(command, ({ headers = Buffer.alloc(0) }) => ({
    headers: longBytes(Buffer.concat([headers.subarray(LENGTH_BYTES), carrier])),
    userId: undefined,
  }));
}

export function restoreUserId(command: Command): Command {
  const userId = command.content?.properties.headers[CARRIER];
  if (typeof userId !== 'string') return command;
  return withProperties(command, ({ headers }) => ({
    headers: longBytes(encodeTable(entriesOf(headers!.subarray(LENGTH_BYTES)).filter(([name]) => name !== CARRIER))),
    userId: shortString(userId),
  }));
}
