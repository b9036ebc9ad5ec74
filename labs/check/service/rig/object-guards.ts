/** Stops a check before its service replaces an object that no check has written. */
import type { Request } from '../protocols/protocol.ts';
import type { OverwriteGuard } from '../stores/store.ts';

const READS_MAX = 200_000;

export class ObjectGuards {
  /** By dependency. */
  readonly all = new Map<string, OverwriteGuard>();
  /** Why the check must stop. */
  refusal: string | undefined;
  readonly #allowed = new WeakSet<Request>();
  /** A service that has read an object updates it on purpose, as it would a row. */
  readonly #read = new Set<string>();

  /** Undefined if the requests may be forwarded now. Otherwise it resolves with whether to try again. */
  check(dependency: string, requests: readonly Request[]): Promise<boolean> | undefined {
    const guard = this.all.get(dependency);
    if (guard === undefined) return undefined;
    for (const request of requests) {
      const { location, readLocation } = request;
      const object = `${location ?? readLocation} in ${dependency}`;
      if (readLocation && this.#read.size < READS_MAX) this.#read.add(object);
      if (location && !this.#allowed.has(request) && !this.#read.has(object)) return this.#ask(guard, request, object);
    }
    return undefined;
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
