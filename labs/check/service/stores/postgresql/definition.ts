import { userInfo } from 'node:os';
import { type ServerStore, SQL_PREFIXES } from '../definition.ts';
import { reachOfSql } from '../existing/reach.ts';
import { claimsRows } from '../queue-guard.ts';
import { protocol } from './decoder.ts';

export const postgresql: ServerStore = {
  name: 'postgresql',
  port: 5432,
  schemes: /postgres|pgsql|pgx/,
  pdo: 'pgsql',
  listsPortsInline: true,
  isImpliedBy: ({ form, options }) =>
    form === 'libpq' || (form === 'ado' && (options.has('host') || options.has('username'))),
  tlsAdvice({ form, scheme }) {
    if (form === 'ado') return undefined;
    if (scheme.includes('asyncpg')) return 'set ssl=disable';
    return form === 'r2dbc' ? 'set sslMode=disable' : 'set sslmode=disable';
  },

  mentions: /postgres|pgsql|(^|_)pg(_|$|host)/i,
  urlScheme: 'postgres',
  images: /postgres(ql)?|postgis|pgvector|timescale(db)?/,
  tools: /pgadmin/,
  variablePrefixes: [...SQL_PREFIXES, 'PG', 'PG_', 'POSTGRES_', 'POSTGRESQL_'],
  client: { names: /^psql$/, language: 'sql' },

  protocol,
  // SSLRequest
  probe: { request: Buffer.from('0000000804d2162f', 'hex'), matches: (response) => /^[SN]$/.test(String(response)) },

  claimsTask: claimsRows,
  reachOf: (request) => reachOfSql(request, false),
  open: async (login) => (await import('./reader.ts')).open(login),
  defaultDatabase: ({ user }) => user ?? userInfo().username,
  needsUser: true,
};
