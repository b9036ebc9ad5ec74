import type { Caller } from '../caller.ts';
import type { RequestThrottle } from '../quotas/quotas.ts';
import type { Access } from '../security/access.ts';

/** The context of a request. */
export interface RequestCall {
  readonly apiVersion: number;
  readonly clientId: string | null;
  readonly connection: Caller;
  /** The listener on which the request arrived. Responses contain addresses for this listener. */
  readonly listenerName: string;
  /** The size of the whole request. */
  readonly frameBytes: number;
  /** Counts towards the client's quotas. */
  readonly throttle: RequestThrottle;
  /** The caller's permissions. Undefined without an authorizer, when everything is allowed. */
  readonly access?: Access;
}
