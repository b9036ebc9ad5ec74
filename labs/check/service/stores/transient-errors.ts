/** The errors that each kind of server returns under a passing condition, such as a failover or a deadlock. */

import { canFail, type Role, type TransientError } from '../protocols/protocol.ts';
import { protocolNamed } from './list.ts';

export type { TransientError };

interface Target {
  readonly protocol: string;
  readonly role?: Role;
  readonly roles?: readonly Role[];
  readonly isInTransaction?: boolean;
  readonly ownErrors?: readonly TransientError[];
}

/** The errors that a real server can return for a request. The first can also last for one message alone. */
export function transientErrorsOf({
  protocol,
  isInTransaction,
  ownErrors = [],
  ...request
}: Target): readonly TransientError[] {
  const general = (protocolNamed(protocol)?.errors ?? []).filter((error) =>
    canFail(error, { ...request, role: request.role ?? 'unknown' }, isInTransaction === true),
  );
  return [...ownErrors, ...general];
}
