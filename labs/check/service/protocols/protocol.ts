/** What a dependency protocol implements, and what the proxy gets from it. Decoders are pure: no sockets, no timers. */

import type { Mask } from './text.ts';

/** `http`, `http2`, `smtp`, `tls`, `tcp`, or the name of a store. */
export type ProtocolName = string;

/**
 * What the strongest statement of a request does. `session` is startup, authentication, a ping, a setting, or a
 * statement that is only prepared. A call of a function or script is `unknown`, because it may write.
 */
export type Role = 'session' | 'begin' | 'read' | 'write' | 'delete' | 'commit' | 'rollback' | 'unknown';

/**
 * What a request does to one target.
 *
 * - `insert` always adds an entry, and `claim` only if its key is new. `set` may replace a value.
 * - `script` may do anything, also to other targets. Its name may be empty.
 * - `temporary` creates a table that only its own connection can see.
 * - `publish` sends a message that the server does not store, and `notify` a signal without a payload.
 */
export interface Access {
  readonly kind: 'read' | 'insert' | 'claim' | 'set' | 'delete' | 'script' | 'temporary' | 'publish' | 'notify';
  /** A table, a collection, a Redis key or a channel. */
  readonly name: string;
  /** Default: the database of the request. */
  readonly database?: string;
  /** The columns whose new value is computed from their old one. The empty name stands for all. */
  readonly increments?: readonly string[];
  /** Tells the store's reader which entry was written, in that store's own notation. */
  readonly key?: string;
}

/** The setting with which a client does not learn whether its write has failed, and the one with which it does. */
interface Unacknowledged {
  readonly setting: string;
  readonly instead: string;
}

export type SettingValues = Readonly<Record<string, string>>;
/** What a server applies to a request that does not say it, by a scope such as a user. Its reader and decoders share it. */
export type ServerSettings = Map<string, SettingValues>;

export interface Request {
  /** As received. All requests of a connection, concatenated, equal its input. */
  readonly bytes: Buffer;
  /** The statement and its decoded values, for finding message ids. Empty for authentication. Never show it. */
  readonly text: string;
  /** For HTTP: the method, URL and body, as sent and with their encodings undone. It has no headers. */
  readonly readings?: readonly string[];
  /** One line for the story, without secrets. Empty for an opaque request. */
  readonly label: string;
  /** The label without values, so that it is the same for each message. */
  readonly shape: string;
  readonly role: Role;
  /** Those of all its statements, if they differ. */
  readonly roles?: readonly Role[];
  /** Tables, collections, Redis keys or the URL path. */
  readonly targets: readonly string[];
  readonly expectsResponse: boolean;
  readonly unacknowledged?: Unacknowledged;
  /** A sentence for the result, about a way to lose this write that mqlab cannot try. */
  readonly caveat?: string;
  /** It takes a lock that expires, although its shape does not show that. */
  readonly isLease?: true;
  /** For HTTP: the `Idempotency-Key` header. */
  readonly idempotencyKey?: string | undefined;
  /** For a mail: its recipients and its subject. Never show it. */
  readonly mail?: string;
  /** For a request to a store. */
  readonly accesses?: readonly Access[];
  /** The object whose whole content it replaces. */
  readonly location?: string;
  /** They come before those of its protocol. */
  readonly ownErrors?: readonly TransientError[];
  /** For a protocol whose transactions are not bound to a connection. Null outside a transaction. */
  readonly transactionId?: string | null;
  /** The database that the connection has selected. */
  readonly database?: string | undefined;
}

export interface Response {
  readonly request: Request;
  /** The start of the decoded rows or body, for finding message ids. Never show it. */
  readonly text: string;
  /** Such as `INSERT 0 1`, `1 row`, `nil` or `200`. Empty for an opaque response. */
  readonly outcome: string;
  readonly isError: boolean;
  /** What the request did, if only its response shows that. They also count for an error, which may be partial. */
  readonly accesses?: readonly Access[];
  /** Set by the decoder on the last response of a frame after which no transaction is open, unless it is false. */
  readonly endsTransaction?: boolean;
}

export interface TransientError {
  /** Its name in a replay token, such as `deadlock`. */
  readonly name: string;
  /** Completes "The request failed with …", such as `a deadlock (40P01)`. */
  readonly text: string;
  /** The code in `text`, for its translations. `namedError` sets all three fields. */
  readonly shownCode?: string | undefined;
  /** The request takes effect although it fails. */
  readonly isAfterWork?: true;
  /** The write is unacknowledged, so the client does not get the error. */
  readonly isSilent?: true;
  /** The table, index or bucket does not exist. Only `missingErrorOf` returns such an error. */
  readonly isMissing?: true;
  /** The client gets this from the proxy, and the connection closes. The server does not get the request. */
  readonly lastResponse?: string;
}

export interface ListedError extends TransientError {
  /** The requests for which a real server can return it. */
  readonly roles: readonly Role[];
  /** Further ones inside a transaction. */
  readonly rolesInTransaction?: readonly Role[];
}

export const WRITES: readonly Role[] = ['write', 'delete'];
export const WORK: readonly Role[] = [...WRITES, 'read', 'unknown'];

/** A request can get the errors of each of its statements, such as those of a write that comes with its COMMIT. */
export function canFail(
  { roles, rolesInTransaction = [] }: ListedError,
  request: Pick<Request, 'role' | 'roles'>,
  isInTransaction: boolean,
): boolean {
  return rolesOf(request).some(
    (role) => roles.includes(role) || (isInTransaction && rolesInTransaction.includes(role)),
  );
}

function rolesOf({ role, roles = [role] }: Pick<Request, 'role' | 'roles'>): readonly Role[] {
  return roles;
}

/** The role of statements that are sent together. */
export function combined(parts: readonly Pick<Request, 'role' | 'roles'>[]): Pick<Request, 'role' | 'roles'> {
  const roles = [...new Set(parts.flatMap(rolesOf))];
  return { role: strongest(roles), ...(roles.length > 1 && { roles }) };
}

export interface HttpResponse {
  readonly status: number;
  /** By lower-case name. */
  readonly headers: ReadonlyMap<string, string>;
  /** Without its transfer encoding and its content encoding. */
  readonly body: Buffer;
}

/** The client gets `frame` instead of the server's next `size` bytes, or nothing if it is null. */
export interface Replacement {
  readonly size: number;
  readonly frame: Buffer | null;
}

/** The state of one connection. A method throws if the bytes are malformed, which makes the connection opaque. */
export interface Session {
  readonly inTransaction: boolean;
  readonly database?: string | undefined;
  /** Set when the rest of the connection is in another protocol. */
  readonly continuesAs?: 'tls' | 'tcp';
  /** If the connection ends now, the login may have failed because it is not encrypted. */
  readonly mayNeedEncryption?: boolean;
  /** Decodes the request at the start of `bytes`. Returns null, and changes no state, if it is incomplete. */
  readRequest(bytes: Buffer): Request | null;
  /** Completes the texts of requests whose parser is asynchronous. Call it until it returns undefined. It never rejects. */
  describe?(requests: readonly Request[]): Promise<unknown> | undefined;
  /** What the client waits for before it sends the rest of its incomplete request. It is returned once. */
  takeInterim?(): Buffer | undefined;
  /** Consumes one frame and reports the responses that it completes. Returns its size, or 0 if it is incomplete. */
  readResponse(bytes: Buffer, respond: (response: Response) => void): number;
  /** As in the `Decoder` of `../stores/detect.ts`. */
  fail?(requests: readonly Request[], error: TransientError): boolean;
  rejectionOf?(request: Request, error: TransientError): HttpResponse | undefined;
  toServer?(request: Request): Buffer;
  interimResponseTo?(request: Request): Buffer | undefined;
  /** After `fail`, it sees each frame before `readResponse`. Returns null if the frame is incomplete or stays as it is. */
  replace?(bytes: Buffer): Replacement | null;
  /** The connection has closed. Reports the unfinished responses whose outcome is known. */
  end?(respond: (response: Response) => void): void;
}

/** Sits between one client and the rest of the proxy, from the server's greeting on. It may keep an incomplete frame. */
export interface CompressionFilter {
  /** @throws If the bytes are malformed. */
  fromClient(chunk: Buffer): Buffer;
  toClient(bytes: Buffer): Buffer;
}

/** `maybe` asks for more bytes. */
export type Match = 'yes' | 'no' | 'maybe';

export interface Protocol {
  readonly name: ProtocolName;
  readonly speaksFirst: 'client' | 'server';
  /** The first that applies to a request is used for a call that keeps failing. */
  readonly errors?: readonly ListedError[];
  /** A connection serves one caller, which waits for each response. Its failure concerns no other caller. */
  readonly servesOneCaller?: true;
  /** Its servers discard an incomplete request, so the proxy never passes one on. */
  readonly dropsIncomplete?: true;
  /** Its targets are keys, which may contain values. mqlab groups them into patterns. */
  readonly hasKeys?: true;
  /** A request for optional encryption, and the response after which the client continues without it. */
  readonly encryption?: { matches(firstBytes: Buffer): Match; readonly refusal: string };
  /** The response to a server's greeting after which both sides start TLS. The proxy terminates it. */
  readonly tlsRequest?: { matches(firstBytes: Buffer): Match; readonly size: number };
  /** For a server whose greeting offers compression. */
  withoutCompression?(): CompressionFilter;
  matches(firstBytes: Buffer): Match;
  /** The readable part of a request of this protocol on a connection that has become opaque. */
  sketch?(text: string): string | undefined;
  /** @param mask For labels and outcomes. Default: it hides only what stands as a password. */
  open(mask?: Mask, settings?: ServerSettings): Session;
}

/** A larger request, or a larger frame of a response, makes the connection opaque. */
export const FRAME_BYTES_MAX = 8 * 1024 * 1024;

const WEAKEST_FIRST: readonly Role[] = ['session', 'begin', 'read', 'rollback', 'unknown', 'write', 'delete', 'commit'];

function strongest(roles: readonly Role[]): Role {
  return roles.reduce((a, b) => (WEAKEST_FIRST.indexOf(b) > WEAKEST_FIRST.indexOf(a) ? b : a), 'session');
}

/** A request that concerns no message. */
export function sessionRequest(bytes: Buffer, label: string, expectsResponse = true): Request {
  return { bytes, text: '', label, shape: label, role: 'session', targets: [], expectsResponse };
}

/** Rejects a size before any memory is taken for it. */
export function checkedSize(size: number, minimum = 0): number {
  if (!(size >= minimum && size <= FRAME_BYTES_MAX)) throw new RangeError(`Invalid frame size ${size}`);
  return size;
}

export function matchPrefix(bytes: Buffer, prefix: Buffer): Match {
  const length = Math.min(bytes.length, prefix.length);
  if (bytes.compare(prefix, 0, length, 0, length) !== 0) return 'no';
  return length === prefix.length ? 'yes' : 'maybe';
}
