/**
 * The gate's part for stores. Once the check has named a store, no other setting may lead past it to the original.
 *
 * Invariants: no connection is opened, and no sentence contains a value.
 */
import { resolve } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { isDatabaseName, meaningOf } from '../../discovery/addresses.ts';
import { variableOf } from '../../discovery/application.ts';
import type { KnownBrokers } from '../../discovery/brokers/known.ts';
import { CLOSED } from '../../discovery/brokers/mentions.ts';
import { type Candidate, COMMAND } from '../../discovery/brokers/sources.ts';
import { hostAndPortIn } from '../../discovery/discover.ts';
import { type Dependency, parseDependency } from '../../stores/address.ts';
import { isAccepted, mayBeSame, mayBypass } from '../off-limits.ts';
import type { Settings } from '../setup.ts';
import { harmlessIfVacant, type Inspection, type Problem } from './inspection.ts';
import type { Replaced } from './replaced.ts';

interface Subject {
  readonly candidates: readonly Candidate[];
  /** The variables that the check sets, with the dependencies. */
  readonly env: Readonly<Record<string, string>>;
  readonly replaced: readonly Replaced[];
  readonly cwd: string;
}

interface Mention {
  readonly setting: Candidate;
  readonly store: Dependency;
  /** The variables that lead to a placeholder's port instead. */
  envFor(placeholder: string): Record<string, string>;
}

const ENV_FILE_FIX =
  'Let the environment win over that file: load it without "source" or an option such as "override".';
const RISK = 'change data that the check does not watch';
/** No address has it, so it marks where the port is written. */
const MARK = 987_654_321;

/** `env` has only the overrides. */
export function inspectStores(subject: Subject, settings: Settings, known: KnownBrokers): Omit<Inspection, 'replaced'> {
  const { dependencies } = settings;
  const isOpen = (address: Dependency['address']): boolean =>
    !known.isServed(address) && !isAccepted(address, settings);
  const originals = subject.replaced.filter(
    ({ placeholder }) => placeholder === 'http' || dependencies.some(({ name }) => name === placeholder),
  );
  const result = { env: {} as Record<string, string>, found: [] as string[], problems: overruledIn(subject) };
  for (const { setting, address, placeholder } of originals) {
    const own = dependencies.find(({ name }) => name === placeholder);
    const store = storeIn(setting);
    const isSame = own && (store ? isSameStore(store, own) : mayBeSame(address, own.address));
    if (setting.isFixed && isOpen(address) && !(isSame && mayBypass(placeholder, settings)))
      result.problems.push(fixedProblem(setting, subject.env[setting.name]!, [address]));
  }
  for (const { setting, store, envFor } of mentionsIn(subject.candidates)) {
    const isSet = Object.keys(envFor(CLOSED)).some((name) => Object.hasOwn(subject.env, name));
    if (isSet || !store.addresses.some(isOpen)) continue;
    const same = dependencies.find((each) => isSameStore(store, each));
    const where = `${setting.name} in ${setting.origin}`;
    const isBeside = ({ name, addresses }: Dependency): boolean =>
      [...addresses, ...originals.flatMap((each) => (each.placeholder === name ? each.address : []))].some((each) =>
        mayBeSame(each, store.address),
      );
    const related =
      same ??
      dependencies.find(isBeside) ??
      dependencies.find(
        ({ product }) => setting.isFixed && !['', 'http'].includes(product) && product === store.product,
      );
    if (related === undefined || (same && mayBypass(same.name, settings))) continue;
    if (setting.isFixed) {
      if (same === undefined) result.problems.push(fixedProblem(setting, `{${related.name}}`, store.addresses));
      continue;
    }
    // Among settings of one name, the first takes effect.
    result.env = { ...envFor(same?.name ?? CLOSED), ...result.env };
    result.found.push(
      same === undefined
        ? `${where} may lead to another database than ${related.name}, so the service gets a closed port in its place. If it needs one there, name it with --dependency.`
        : `${where} is the database of ${same.name}. The service gets the proxy's address in its place.`,
    );
  }
  return result;
}

/** A command such as `--reset` needs no proxy. But an env file that wins must not lead it to another database. */
export function commandProblems(envFiles: readonly Candidate[], settings: Settings, known: KnownBrokers): Problem[] {
  const isOther = (setting: Candidate): boolean => {
    const [own, store] = [settings.dependencies.find(({ name }) => name === setting.name), storeIn(setting)];
    if (own === undefined || store === undefined) return false;
    return !isSameStore(store, own) && !known.isServed(store.address) && !isAccepted(store.address, settings);
  };
  return envFiles.filter((each) => each.isFixed && isOther(each)).map(otherDatabaseProblem);
}

/** A database without a port, such as a file, a Unix socket or only a name. Isolation does not protect it. */
function overruledIn({ candidates, env, cwd }: Subject): Problem[] {
  const databaseIn = (name: string, value: string): string | undefined => {
    const meaning = meaningOf(name, value);
    if (/\{[\w.]+\}/.test(value)) return undefined;
    if (meaning?.kind === 'file') return resolve(cwd, meaning.path);
    if (meaning !== undefined) return meaning.kind === 'unproxied' || meaning.hosts.length === 0 ? value : undefined;
    return isDatabaseName(name) && /(DB|DATABASE)(_?NAME)?$/.test(name) && /^[\w-]+$/.test(value) ? value : undefined;
  };
  return candidates
    .filter(({ name, isFixed, isUncertain }) => isFixed && !isUncertain && Object.hasOwn(env, name))
    .filter(({ name, value }) => ![undefined, databaseIn(name, env[name]!)].includes(databaseIn(name, value)))
    .map(otherDatabaseProblem);
}

function otherDatabaseProblem({ name, origin }: Candidate): Problem {
  const text = `${name} in ${origin} names another database than the check does, and no variable is certain to override it. ${origin === COMMAND ? 'Remove it there.' : ENV_FILE_FIX}`;
  return { text, risk: RISK };
}

function fixedProblem(setting: Candidate, replacement: string, addresses: Dependency['addresses']): Problem {
  const { name, origin, isUncertain } = setting;
  const [placeholder] = /\{[\w.]+\}/.exec(replacement)!;
  let fix = ENV_FILE_FIX;
  if (origin === COMMAND || /^the template | in /.test(origin)) fix = `Write ${placeholder} there.`;
  if (isUncertain) fix = `Write ${placeholder} in a copy of that file, and pass the copy with --template.`;
  return {
    text: `${name} in ${origin} bypasses the proxy ${placeholder}, and no variable is certain to override it. ${fix}`,
    risk: RISK,
    isDirect: true,
    unlessVacant: harmlessIfVacant({ setting, addresses }),
  };
}

function mentionsIn(candidates: readonly Candidate[]): Mention[] {
  const asVariable = (each: Candidate): Candidate => ({ ...each, name: variableOf(each.name).replace(/^_+/, '') });
  const siblingsOf = ({ isFixed, origin }: Candidate): Map<string, Candidate> => {
    const all = candidates.filter((each) => (isFixed ? each.origin === origin : !each.isFixed));
    return new Map(all.toReversed().map((each) => [asVariable(each).name, each]));
  };
  return candidates.flatMap((setting): Mention | [] => {
    const whole = storeIn(setting);
    const written = (name: string): string => whole!.withPort(MARK).replaceAll(String(MARK), `{${name}.port}`);
    if (whole !== undefined) return { setting, store: whole, envFor: (name) => ({ [setting.name]: written(name) }) };
    const pair = /host/i.test(setting.name) && hostAndPortIn(asVariable(setting), siblingsOf(setting));
    const store = pair && attempt(() => parseDependency('STORE', pair.text));
    if (!pair || !store) return [];
    const envFor = (name: string): Record<string, string> =>
      Object.fromEntries(pair.variables.map((each) => [each, `{${name}.${each.endsWith('PORT') ? 'port' : 'host'}}`]));
    return { setting, store, envFor };
  });
}

function storeIn({ name, value }: Candidate): Dependency | undefined {
  return meaningOf(name, value)?.kind === 'database' ? attempt(() => parseDependency(name, value)) : undefined;
}

/** A dependency that names no database stands for its whole server. */
function isSameStore(store: Dependency, { addresses, database }: Dependency): boolean {
  return (
    addresses.some((each) => mayBeSame(each, store.address)) && (!database || database === (store.database || '0'))
  );
}
