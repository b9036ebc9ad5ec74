/** What `NAME/definition.ts` says about a store. The engine asks it for a property, and never for its name. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { HttpApi } from '../protocols/http-api.ts';
import type { Protocol, Request } from '../protocols/protocol.ts';
import type { Lens } from './collection.ts';
import type { Guard, GuardContext } from './existing/guard.ts';
import type { Reach } from './existing/reach.ts';
import type { QueueContext, QueueGuard } from './queue-guard.ts';
import type { Login, Store } from './store.ts';

/** The syntaxes of connection strings that `address.ts` reads. */
export type Form = 'url' | 'jdbc' | 'r2dbc' | 'go' | 'libpq' | 'ado' | 'list';

export interface Written {
  readonly form: Form;
  readonly scheme: string;
  /** By lower-case name without spaces. */
  readonly options: ReadonlyMap<string, string>;
}

/** Something that a connection string can lead to. */
export interface Product {
  readonly name: string;
  readonly port: number;
  /** Matches a part of a URL's scheme, or of the name of a driver. */
  readonly schemes: RegExp;
  /** The schemes that require TLS. Each is another scheme followed by `s`. */
  readonly tlsSchemes?: readonly string[];
  /** The prefix of its DSN in PHP's PDO. */
  readonly pdo?: string;
  /** Its ADO.NET provider takes several hosts as `a:1,b:2`. */
  readonly listsPortsInline?: true;
  /** Whether a string that names no product is in the customary syntax of this one. */
  isImpliedBy?(written: Omit<Written, 'scheme'>): boolean;
  /** The change to the string that turns TLS off. */
  tlsAdvice?(written: Written): string | undefined;
  /** Why no proxy can stand in front of this address. */
  whyUnproxied?(text: string): string | undefined;
  /** Changes a string with a single host, so that its driver connects only there. */
  pinned?(text: string, written: Written): string;
}

/** How Spring Boot finds the server if it has no URL. */
interface SpringSettings {
  /** Matches the class path of a service that connects to it. */
  readonly library: RegExp;
  /** Such as `SPRING_DATA_NAME`, which `_HOST` and `_PORT` follow. */
  readonly prefixes: readonly string[];
  /** The suffixes of the settings that replace the default of localhost. */
  readonly addresses: readonly string[];
  /** The prefix that a major version reads. Without it, all prefixes are aliases. */
  prefixIn?(major: number): string;
  readonly database?: string;
}

/** Its client for the command line, which the user's commands may run. */
export interface Client {
  readonly names: RegExp;
  /** What it runs. In `backslash-sql`, a backslash escapes within every string. */
  readonly language?: 'sql' | 'backslash-sql' | 'script';
  /** Each matches a password that follows its first group. Repetitions must be bounded. */
  readonly passwords?: readonly RegExp[];
}

/** Returns the first of these variables that is set, after any of the store's prefixes. */
type Variable = (...suffixes: string[]) => string | undefined;

export interface ServerStore extends Product {
  /** Matches the name of a variable, or the path of a Unix socket, that concerns it. */
  readonly mentions: RegExp;
  /** Its clients have different default ports, so a host alone is not an address. */
  readonly needsPort?: true;
  /** For a URL that mqlab builds from a host and a port. */
  readonly urlScheme: string;
  /** The names of its container images, and of the tools around it. */
  readonly images: RegExp;
  readonly tools?: RegExp;
  /** Such as `NAME_`, which `USER`, `PASSWORD` and `DATABASE` follow. */
  readonly variablePrefixes: readonly string[];
  readonly spring?: SpringSettings;
  readonly client?: Client;

  /** A store that speaks only HTTP has the generic `http`, an `api`, and no `probe`. */
  readonly protocol: Protocol;
  /** A request that changes nothing, and whether a response is this server's. */
  readonly probe?: { readonly request: Buffer; matches(response: Buffer): boolean };
  readonly api?: HttpApi;

  /** Loads its driver only now. */
  open(login: Login): Promise<Store>;
  /** Where a request may change existing data. */
  reachOf?(request: Request, lens: Lens): Reach[];
  openGuard?(login: Login, context: GuardContext): Promise<Guard>;
  /** For a store that has queues. It must not reject, even if the login does not work. */
  openQueueGuard?(login: Login, context: QueueContext): Promise<QueueGuard>;
  /** Whether a request takes whichever entries are next, as a worker does. */
  claimsTask?(request: Request): boolean;
  /** Its reader lists only what the service has written. Its guard takes the census, and counts the changes. */
  readonly readsOnlyWrites?: true;
  /** Replaces parts of the login. `given` is what is in the connection string. */
  login?(
    given: Pick<Login, 'user' | 'password' | 'database'> & Pick<Written, 'options'>,
    variable: Variable,
  ): Partial<Login>;
  /** The database of a connection that names none. */
  defaultDatabase?(login: Login): string;
  /** How to make a write idempotent, if the store has no transactions. */
  readonly idempotence?: Readonly<Record<Language, string>>;
  readonly needsUser?: true;
  /** One reader covers all databases of the server. Otherwise each database that is written gets its own. */
  readonly readsAllDatabases?: true;
}

/** A store that is a file, and that the service opens without a server. */
export interface FileStore {
  readonly name: string;
  /** As people write it. */
  readonly title: string;
  readonly mentions: RegExp;
  /** Matches the end of such a file's name. */
  readonly extension: RegExp;
  readonly client?: Client;
  /** The path in a setting that may name such a file. Empty if the database is in memory. */
  pathIn(value: string): string | undefined;
  open(name: string, path: string): Promise<Store>;
  /** Whether one of these processes may block the other writers. */
  mayHoldLock(pids: readonly number[], path: string): boolean;
}

/** The variables that frameworks use for any SQL database. */
export const SQL_PREFIXES = ['SPRING_DATASOURCE_', 'SPRING_R2DBC_', 'QUARKUS_DATASOURCE_', 'DB_', 'DATABASE_'];

/** Alternatives for a larger pattern. */
export function anyOf(patterns: readonly (RegExp | undefined)[]): string {
  return patterns.flatMap((each) => each?.source ?? []).join('|');
}
