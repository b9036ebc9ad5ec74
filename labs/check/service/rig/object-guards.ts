/** Stops a check before its service replaces an object that no check has written. */
import type { Request } from '../protocols/protocol.ts';
import type { OverwriteGuard } from '../stores/store.ts';
import type { Wire } from '../stores/wire.ts';

export class ObjectGuards {
  /** By dependency. */
  readonly all = new Map<string, OverwriteGuard>();
  /** Why the check must stop. */
  refusal: string | undefined;
  readonly #allowed = new WeakSet<Request>();

  /** Undefined if the requests may be forwarded now. Otherwise it resolves with whether to try again. */
  check(dependency: string, requests: readonly Request[], wire: Wire): Promise<boolean> | undefined {
    const guard = this.all.get(dependency);
    // A service that reads such objects updates them on purpose, as it would a row.
    const isUpdate = ({ targets }: Request): boolean =>
      wire.targets.some((each) => each.dependency === dependency && each.name === targets[0] && each.kinds.has('read'));
    const request = guard && requests.find((each) => each.location && !this.#allowed.has(each) && !isUpdate(each));
    return request && this.#ask(guard!, request, `${request.location} in ${dependency}`);
  }

  async #ask(guard: OverwriteGuard, request: Request, object: string): Promise<boolean> {
    try {
      if (await guard.allows(request.location!)) this.#allowed.add(request);
      else
        this.refusal ??=
          `The service tried to replace ${object}, which existed before the check. mqlab did not forward the request. ` +
          'Give the check an empty bucket or a new prefix.';
    } catch (error) {
      this.refusal ??= `Cannot tell whether ${object} exists, so mqlab did not let the service write it: ${(error as Error).message}.`;
    }
    return this.#allowed.has(request);
  }
}
