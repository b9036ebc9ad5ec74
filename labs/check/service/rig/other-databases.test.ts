import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import type { Access } from '../protocols/protocol.ts';
import { settingsOf } from '../setup/settings.ts';
import { otherDatabaseRefusal } from './other-databases.ts';

const SERVER = 'postgres://localhost:31005';

interface Case extends ServiceCheck {
  readonly dotenv?: Record<string, string>;
  readonly database?: string;
  readonly table?: string;
  readonly kind?: Access['kind'];
  /** mqlab may not list all databases. */
  readonly isBlind?: boolean;
}

test.for<[Case, boolean]>([
  [{ isolate: true }, true],
  [{ table: 'accounts' }, true],
  [{ dotenv: { DB_NAME: 'shop' } }, true],
  [{ dotenv: { DB_NAME: 'shop' }, env: { DB_NAME: 'copy' } }, true],
  [{ dotenv: { DATABASE_URL: `${SERVER}/postgres` }, database: 'postgres' }, true],
  [{ dotenv: { DB_USERNAME: 'shop', APP_NAME: 'shop' } }, false],
  [{ dotenv: { DB_NAME: 'copy', AUDIT_DB_NAME: 'shop' } }, false],
  [{ dotenv: { DB_NAME: 'shop' }, env: { DB_NAME: 'shop' } }, false],
  [{ isolate: true, kind: 'read' }, false],
  [{ isolate: true, database: 'copy' }, false],
  [{ isolate: true, database: 'new' }, false],
  [{ isolate: true, database: 'new', isBlind: true }, true],
  [{ isolate: true, database: 'copy', isBlind: true }, false],
  [{ table: 'accounts', isBlind: true }, true],
  [{ isBlind: true }, false],
  [{ isolate: true, dependencies: { DB: SERVER } }, false],
  [{ isolate: true, dependencies: { DB: `${SERVER}/copy`, SHOP: `${SERVER}/shop` } }, false],
])('with %j, a request to the server of a copy is refused: %s', ([given, isRefused]) => {
  const { dotenv = {}, database = 'shop', kind = 'set', table = 'audit', isBlind, ...options } = given;
  const settings = settingsOf({ command: 'app', topic: 'orders', dependencies: { DB: `${SERVER}/copy` }, ...options });
  const configured = Object.entries(dotenv).map(([name, value]) => ({ name, value, origin: '.env' }));
  const request = { database, accesses: [{ kind, name: table }] };
  const write = {
    dependency: 'DB',
    request,
    alters: false,
    existing: isBlind ? undefined : ['shop'],
    hasTable: (name: string) => name === 'accounts',
  };
  expect(otherDatabaseRefusal(write, { ...settings, configured }, options.isolate === true) !== undefined).toBe(
    isRefused,
  );
});
