import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import type { Access } from '../protocols/protocol.ts';
import { settingsOf } from '../setup/settings.ts';
import { ANY_DATABASE } from '../stores/existing/reach.ts';
import { otherDatabaseRefusal } from './other-databases.ts';

const SERVER = 'postgres://localhost:31005';

interface Case extends ServiceCheck {
  readonly dotenv?: Record<string, string>;
  readonly database?: string;
  readonly shape?: string;
  /** A database that the request may change without an access. */
  readonly reached?: string;
  readonly kind?: Access['kind'];
  /** mqlab may not list all databases. */
  readonly isBlind?: boolean;
}

test.for<[Case, boolean]>([
  [{}, true],
  [{ isolate: false }, true],
  [{ dotenv: { DATABASE_URL: `${SERVER}/postgres` }, database: 'postgres' }, true],
  [{ dotenv: { DB_NAME: 'new' }, env: { DB_NAME: 'copy' }, database: 'new' }, true],
  [{ dotenv: { DB_USERNAME: 'new', APP_NAME: 'new' }, database: 'new' }, false],
  [{ dotenv: { DB_NAME: 'copy', AUDIT_DB_NAME: 'new' }, database: 'new' }, false],
  [{ dotenv: { DB_NAME: 'new' }, env: { DB_NAME: 'new' }, database: 'new' }, false],
  [{ kind: 'read' }, false],
  [{ database: 'copy' }, false],
  [{ database: 'new' }, false],
  [{ database: 'new', isBlind: true }, true],
  [{ database: 'copy', isBlind: true }, false],
  [{ database: 'copy', shape: 'drop database shop', reached: 'shop' }, true],
  [{ database: 'copy', shape: 'FLUSHALL', reached: ANY_DATABASE }, true],
  [{ database: 'copy', shape: 'EVALSHA', reached: ANY_DATABASE }, false],
  [{ dependencies: { DB: SERVER } }, false],
  [{ dependencies: { DB: `${SERVER}/copy`, SHOP: `${SERVER}/shop` } }, false],
])('with %j, a request to the server of a copy is refused: %s', ([given, isRefused]) => {
  const { dotenv = {}, database = 'shop', kind = 'set', shape = '', reached, isBlind, ...options } = given;
  const settings = settingsOf({ command: 'app', topic: 'orders', dependencies: { DB: `${SERVER}/copy` }, ...options });
  const configured = Object.entries(dotenv).map(([name, value]) => ({ name, value, origin: '.env' }));
  const request = { database, shape, accesses: [{ kind, name: 'audit' }] };
  const write = {
    dependency: 'DB',
    request,
    reach: reached === undefined ? [] : [{ database: reached }],
    existing: isBlind ? undefined : ['shop'],
  };
  expect(otherDatabaseRefusal(write, { ...settings, configured }) !== undefined).toBe(isRefused);
});
