/** What the reader of each kind of store implements. */

import { messageOf } from '@mqlab/core/support/errors.ts';
import type { Request, ServerSettings } from '../protocols/protocol.ts';
import type { Collection, Lens } from './collection.ts';
import type { Census } from './existing/census.ts';
import type { Changes } from './existing/changes.ts';
import type { Target } from './wire.ts';

export interface Store {
  /** What the reader has found, for the decoders. */
  readonly settings?: ServerSettings;
  read(scope: Scope): Promise<Collection[]>;
  /** Adds what the server has besides the collections of `read`, or marks the census as incomplete. */
  survey?(census: Census): Promise<void>;
  /**
   * The databases on its server that may have data, and that the first `read` does not cover. It rejects if the server
   * may hide a database or a table from this login.
   */
  otherDatabases?(): Promise<string[]>;
  /** For each collection of the last `read`: the rule by which the server deletes its entries, or an empty text. */
  expiryRules?(): Promise<Map<string, string>>;
  /** For a store whose collections do not show the whole state of an entry. */
  originals?(lens: Lens, changes: Changes): Promise<Originals>;
  close(): Promise<void>;
}

/** A copy of the entries that existed before the check. */
export interface Originals {
  note(request: Request): void;
  /** Notes what has changed. Returns false if it has no copy, so that the snapshots must be compared. */
  compare(): Promise<boolean>;
}

/** What a reader knows about the check. */
export interface Scope {
  readonly lens: Lens;
  /** What the service's requests have named in this store. */
  readonly targets: readonly Target[];
  /** Some of its requests could not be decoded, or none was seen. */
  readonly isBlind: boolean;
  /** Before the `warm-up`, no entry has an id. After it, counts and sums must stay comparable between snapshots. */
  readonly phase: 'start' | 'warm-up' | 'measuring';
  /** Takes no shortcut that could show a change late. */
  readonly isThorough: boolean;
}

/** Where and as whom to connect. */
export interface Login {
  /** The name of the dependency. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  /** Certificates are verified unless the connection string says that it only requires encryption. */
  readonly tls: { readonly rejectUnauthorized: boolean } | undefined;
  /** The database that has the user, if users belong to one. */
  readonly authSource?: string;
  /** An API key, or the session token that goes with the password. */
  readonly token?: string | undefined;
  readonly region?: string | undefined;
  /** It is that of `--reader`, so it may see less than the service can write. */
  readonly isReader?: boolean;
  /** The address is that of the store's HTTP API. */
  readonly isHttp?: boolean;
}

/** A collection with more entries than this is large. */
export const LARGE_ROWS = 20_000;
export const CONNECT_TIMEOUT_MS = 5000;
export const READ_TIMEOUT_MS = 60_000;

/** A server that speaks HTTP wants a login, and mqlab has found none. Its requests are then judged instead. */
export class NoLoginError extends Error {}

/** A failure to read one table, collection or key. */
export class TableError extends Error {
  constructor(table: string, cause: unknown) {
    super(`${table}: ${messageOf(cause)}`, { cause });
  }
}
