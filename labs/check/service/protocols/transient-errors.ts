/** The errors that each kind of server returns under a passing condition, such as a failover or a deadlock. */
import type { Role } from './protocol.ts';

export interface TransientError {
  /** Its name in a replay token, such as `deadlock`. */
  readonly name: string;
  /** Completes "The request failed with …", such as `a deadlock (40P01)`. */
  readonly text: string;
  /** The request takes effect although it fails. */
  readonly isAfterWork?: true;
}

export interface Target {
  readonly protocol: string;
  readonly role?: Role;
  readonly isInTransaction?: boolean;
}

/** The errors that a real server can return for a request. The first can also last for one message alone. */
export function transientErrorsOf({ protocol }: Target): readonly TransientError[] {
  return protocol === 'http' ? [{ name: 'http-503', text: 'HTTP 503' }] : [];
}
