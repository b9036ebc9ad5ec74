import { CLUSTER_NAME } from '../../protocol/acl-codes.ts';
import type { Authorizer, Need, Requester, Resource } from './authorizer.ts';

/**
 * What one caller may do. `N` are the needs that an API names in its guard: the type keeps a guard from asking for
 * others, so that the table in core/docs/apis.md is true.
 */
export class Access<N extends Need = Need> {
  private readonly authorizer: Authorizer;
  private readonly requester: Requester;

  constructor(authorizer: Authorizer, requester: Requester) {
    this.authorizer = authorizer;
    this.requester = requester;
  }

  /** Pass `isAsked` false if the caller did not name the resource. A denial is then not logged. */
  may(need: N, name: string, isAsked = true): boolean {
    return this.authorizer.may(this.requester, need, name, isAsked);
  }

  /** Checks an operation on the cluster resource. */
  mayOnCluster(need: Extract<N, `${string} CLUSTER`>, isAsked = true): boolean {
    return this.authorizer.may(this.requester, need, CLUSTER_NAME, isAsked);
  }

  mayWithAny(need: N): boolean {
    return this.authorizer.mayWithAny(this.requester, need);
  }

  /**
   * Splits items into authorized and unauthorized, keeping their order. Items without a name (unknown ids) are left for
   * the handler to reject.
   */
  split<T>(
    need: N,
    items: readonly T[],
    nameOf: (item: T) => string | undefined,
  ): { readonly allowed: T[]; readonly refused: readonly T[] } {
    const refused = items.filter((item) => {
      const name = nameOf(item);
      return name !== undefined && !this.may(need, name);
    });
    if (refused.length === 0) return { allowed: items as T[], refused };
    const isRefused = new Set(refused);
    return { allowed: items.filter((item) => !isRefused.has(item)), refused };
  }

  /** The authorized operations as a bit field. */
  operationsOn(resource: Resource, name: string): number {
    return this.authorizer.operationsOn(this.requester, resource, name);
  }
}
