/** The errors that each kind of server returns under a passing condition, such as a failover or a deadlock. */

import { canFail, type Role, type TransientError } from '../protocols/protocol.ts';
import { protocolNamed } from './list.ts';

interface Target {
  readonly protocol: string;
  readonly role?: Role;
  readonly roles?: readonly Role[];
  readonly shape?: string;
  readonly isInTransaction?: boolean;
  readonly ownErrors?: readonly TransientError[];
  readonly isUnacknowledged?: boolean;
}

/** The errors that a real server can return for a request. The first can also last for one message alone. */
export function transientErrorsOf(request: Target): readonly TransientError[] {
  return allErrorsOf(request).filter(({ isMissing }) => !isMissing);
}

/** The error of a write whose table, index or bucket does not exist. A store that always creates it has none. */
export function missingErrorOf(request: Target): TransientError | undefined {
  return changesSchema(request)
    ? undefined
    : allErrorsOf(request).find(({ isMissing, isSilent }) => isMissing && !isSilent);
}

/** Whether a request may create a destination. In an HTTP API, such a request is not a read or a write. */
export function changesSchema({ protocol, role, shape = '' }: Target): boolean {
  return protocol === 'http' ? role === 'unknown' : /(^|; ?)(create|alter|drop|rename) /i.test(shape);
}

function allErrorsOf({
  protocol,
  isInTransaction,
  ownErrors = [],
  isUnacknowledged,
  ...request
}: Target): readonly TransientError[] {
  const general = (protocolNamed(protocol)?.errors ?? []).filter((error) =>
    canFail(error, { ...request, role: request.role ?? 'unknown' }, isInTransaction === true),
  );
  if (!isUnacknowledged) return [...ownErrors, ...general];
  // The general errors of HTTP are a gateway's, which responds before the store does.
  return [...silenced(ownErrors), ...(protocol === 'http' ? general : silenced(general))];
}

/** An error after the work has no effect on a client that does not get it. */
function silenced(errors: readonly TransientError[]): TransientError[] {
  return errors.flatMap((error) => (error.isAfterWork ? [] : { ...error, isSilent: true }));
}
