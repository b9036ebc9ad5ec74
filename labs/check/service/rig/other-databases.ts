/**
 * Keeps the service's writes in the database that a dependency names. A proxy leads to the whole server, where the
 * original of a copy is only another name away.
 *
 * Invariant: a database that mqlab cannot see counts as existing.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { isDatabaseName } from '../discovery/addresses.ts';
import type { Setting } from '../discovery/application.ts';
import { ENVIRONMENT } from '../discovery/variables.ts';
import type { Access, Request } from '../protocols/protocol.ts';
import { parseDependency } from '../stores/address.ts';
import { ANY_DATABASE, type Reach } from '../stores/existing/reach.ts';
import { mayBeSame } from './off-limits.ts';
import type { Settings } from './setup.ts';

const NOT_STORED: readonly Access['kind'][] = ['read', 'temporary', 'publish', 'notify'];

interface Write {
  readonly dependency: string;
  readonly request: Pick<Request, 'accesses' | 'database' | 'shape'>;
  /** Where it may change existing data, also without an access, as DDL does. */
  readonly reach: readonly Reach[];
  /** The other databases that the server had before the check, if mqlab may list them all. */
  readonly existing: readonly string[] | undefined;
}

/** Why a request must not be forwarded, if it must not. */
export function otherDatabaseRefusal(write: Write, settings: Settings): string | undefined {
  const { dependency, request, reach, existing } = write;
  const own = settings.dependencies.find(({ name }) => name === dependency);
  if (!own?.database) return undefined;
  const stored = (request.accesses ?? []).filter(({ kind }) => !NOT_STORED.includes(kind));
  // A script that mqlab has not seen may reach any database too, but hardly ever does.
  const certain = reach.filter(({ database }) => database !== ANY_DATABASE || request.shape.startsWith('FLUSHALL'));
  const written = new Set([...stored, ...certain].flatMap((each) => each.database ?? request.database ?? []));
  for (const database of written) {
    const isNamed = settings.dependencies.some(
      (each) => each.database === database && mayBeSame(each.address, own.address),
    );
    const mayExist = existing === undefined || existing.some((each) => [each, ANY_DATABASE].includes(database));
    const setting = settingOf(database, settings);
    // A server may leave its default database out of the list.
    const isGiven = settings.services.some(({ env }) => Object.values(env).includes(database));
    const isOriginal = setting !== undefined && settingOf(own.database, settings) === undefined && !isGiven;
    if (isNamed || !(mayExist || isOriginal)) continue;
    if (database === ANY_DATABASE)
      return `${settings.service} tried to empty every database on the server of ${dependency}, and mqlab did not forward that request.`;
    const unlisted =
      existing === undefined ? ' It may have data, because mqlab cannot list all databases with this login.' : '';
    const source = setting === undefined ? unlisted : ` That name is in ${setting.name} in ${setting.origin}.`;
    const flag = setting?.value === database ? ` with --env ${setting.name}=${own.database}` : '';
    return (
      `${settings.service} tried to write to the database ${database} on the server of ${dependency}, and mqlab did not forward that request.${source}\n` +
      `Make it use ${own.database}${flag}. If ${database} is a test database too, name it in a further --dependency.`
    );
  }
  return undefined;
}

/** Where the service's own configuration names a database. */
function settingOf(database: string, { configured = [], services }: Settings): Setting | undefined {
  return configured.find(({ name, value, origin }) => {
    if (origin === ENVIRONMENT && services.some(({ env }) => Object.hasOwn(env, name))) return false;
    if (!isDatabaseName(name) || !value.includes(database)) return false;
    if (value === database) return /(DB|DATABASE|(?<!USER_?|HOST_?)NAME|SCHEMA|INDEX)$/i.test(name);
    return attempt(() => parseDependency(name, value).database) === database;
  });
}
