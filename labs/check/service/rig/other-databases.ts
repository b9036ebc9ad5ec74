/**
 * Keeps the service's writes in the database that a dependency names. A proxy leads to the whole server, where the
 * original of a copy is only another name away.
 *
 * An isolated service may write to no other existing database. Without isolation, a released command line may rely on
 * one, so only an original is refused: the configuration has it in place of the dependency's, or both have the table.
 *
 * Invariant: a database or a table that mqlab cannot see counts as existing.
 */
import { attempt } from '../attempt.ts';
import { isDatabaseName } from '../discovery/addresses.ts';
import type { Setting } from '../discovery/application.ts';
import { ENVIRONMENT } from '../discovery/variables.ts';
import type { Access, Request } from '../protocols/protocol.ts';
import { parseDependency } from '../stores/address.ts';
import { mayBeSame } from './off-limits.ts';
import type { Settings } from './setup.ts';

const NOT_STORED: readonly Access['kind'][] = ['read', 'temporary', 'publish', 'notify'];

interface Write {
  readonly dependency: string;
  readonly request: Pick<Request, 'accesses' | 'database'>;
  /** It may change existing data without an access, as DDL does. */
  readonly alters: boolean;
  /** The other databases that the server had before the check, if mqlab may list them all. */
  readonly existing: readonly string[] | undefined;
  /** Whether the dependency's own database had a table of that name. */
  hasTable(name: string): boolean;
}

/** Why a request must not be forwarded, if it must not. */
export function otherDatabaseRefusal(write: Write, settings: Settings, isIsolated: boolean): string | undefined {
  const { dependency, request, alters, existing, hasTable } = write;
  const own = settings.dependencies.find(({ name }) => name === dependency);
  if (!own?.database) return undefined;
  const stored = (request.accesses ?? []).filter(({ kind }) => !NOT_STORED.includes(kind));
  const written = (stored.length === 0 && alters ? [request] : stored).flatMap(
    (each) => each.database ?? request.database ?? [],
  );
  for (const database of written) {
    const isNamed = settings.dependencies.some(
      (each) => each.database === database && mayBeSame(each.address, own.address),
    );
    if (isNamed) continue;
    const [setting, ofOwn] = [database, own.database].map((each) => settingOf(each, settings));
    const isGiven = settings.services.some(({ env }) => Object.values(env).includes(database));
    // A statement that names another database, as for an archive table, does so on purpose.
    const mayExist = existing?.includes(database) ?? true;
    const isTwin = database === request.database && mayExist && stored.some(({ name }) => hasTable(name));
    const isOriginal = (setting !== undefined || isTwin) && ofOwn === undefined && !isGiven;
    if (!isOriginal && !(isIsolated && mayExist)) continue;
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
