/**
 * Decides whether the server responds to an INSERT before it writes the rows. A setting comes from the statement, the
 * request, the session or the user's profile, in that order. A table can also turn on `async_insert`.
 */
import type { Request, ServerSettings, SettingValues } from '../../protocols/protocol.ts';
import type { Statement } from '../../protocols/sql.ts';
import { assignmentsIn } from './statement.ts';

const [ASYNC, WAIT, PROFILE] = ['async_insert', 'wait_for_async_insert', 'profile'];
export const ASYNC_SETTINGS = [ASYNC, WAIT];
const UNACKNOWLEDGED = { setting: `${WAIT}=0`, instead: `${WAIT}=1` };
const UNKNOWN_PROFILE = `mqlab has not read the settings profile of the service's ClickHouse user, and assumes ${WAIT}=1. With 0, a failed insert is lost.`;
const SCOPES_MAX = 10_000;

export const userScope = (user: string | null | undefined): string => `user ${user || 'default'}`;
export const tableScope = (database: string | undefined, table: string): string =>
  `table ${database ?? 'default'}.${table}`;

interface Context {
  readonly server: ServerSettings;
  readonly user: string | null | undefined;
  readonly session: SettingValues | undefined;
  readonly request: SettingValues;
}

/** @param insert An INSERT with data. One with a SELECT is always synchronous. */
export function acknowledgementOf(insert: Statement, context: Context): Pick<Request, 'unacknowledged' | 'caveat'> {
  const { server, user, session = {}, request } = context;
  const own = [request, assignmentsIn(insert.sql)].reduce(changed, session);
  const profile = PROFILE in own ? undefined : server.get(userScope(user));
  const all = { ...profile, ...own };
  const ofTables = insert.accesses.map(({ database = insert.database, name }) =>
    server.get(tableScope(database, name)),
  );
  const isAsync = [all, ...ofTables].some((each) => flagOf(each?.[ASYNC]));
  if (isAsync && flagOf(all[WAIT]) === false) return { unacknowledged: UNACKNOWLEDGED };
  const isKnown = profile !== undefined || flagOf(all[WAIT]) === true || flagOf(all[ASYNC]) === false;
  return isKnown ? {} : { caveat: UNKNOWN_PROFILE };
}

/** The settings of a session after a statement has succeeded. */
export function sessionAfter({ shape, sql }: Statement, session: SettingValues | undefined): SettingValues | undefined {
  return /^set\b/i.test(shape) ? changed(session ?? {}, assignmentsIn(sql)) : session;
}

/** A session over HTTP outlives its connections. */
export function keepSession(server: ServerSettings, scope: string, statement: Statement): void {
  const session = sessionAfter(statement, server.get(scope));
  if (session !== undefined && (server.has(scope) || server.size < SCOPES_MAX)) server.set(scope, session);
}

function changed(before: SettingValues, changes: SettingValues): SettingValues {
  const known = Object.entries(changes).filter(([name]) => name === PROFILE || ASYNC_SETTINGS.includes(name));
  return { ...before, ...Object.fromEntries(known) };
}

/** Undefined for `DEFAULT`. */
function flagOf(value = ''): boolean | undefined {
  return /^(0|false)$/i.test(value) ? false : /^(1|true)$/i.test(value) || undefined;
}
