/** What a store's `openGuard` gets and returns. A guard sees each request before its first byte is forwarded. */
import type { Request } from '../../protocols/protocol.ts';
import type { Census } from './census.ts';
import type { Changes } from './changes.ts';

export interface Guard {
  /** Undefined if the request may be forwarded now. Otherwise it resolves with why the check must stop, if it must. */
  check(request: Request): Promise<string | undefined> | undefined;
  /** Called when the service has stopped. */
  close(): void | Promise<void>;
}

export interface GuardContext {
  readonly census: Census;
  readonly changes: Changes;
  /** Whether a text has the id of one of the check's messages. */
  hasId(text: string): boolean;
  /** Whether a text has one of the offsets that mqlab has chosen for a store with data. */
  hasNewOffset(text: string): boolean;
  /** Whether a text has the key of a message, or the value of one of its fields, such as a customer. */
  hasEntity(text: string): boolean;
  /** Tells the user what the guard cannot do. @param reason Completes "… is not guarded, because". */
  onGap(reason: string): void;
}
