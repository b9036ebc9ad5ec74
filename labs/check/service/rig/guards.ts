/** Holds the requests to a dependency until its guard has allowed them, and keeps the reason of a refusal. */
import type { ProtocolName, Request } from '../protocols/protocol.ts';
import type { Guard } from '../stores/existing/guard.ts';

export class Guards {
  /** By dependency. */
  readonly all = new Map<string, Guard>();
  /** Why the check must stop. */
  refusal: string | undefined;
  /** Why a dependency that speaks this protocol must get no request at all. */
  refusalOf: (dependency: string, protocol: ProtocolName) => string | undefined = () => undefined;
  /** Sees what the service speaks. The requests wait for the promise, which may add a guard, and must not reject. */
  onProtocol: (dependency: string, protocol: ProtocolName) => Promise<void> | undefined = () => undefined;
  /** Decides on each request that no guard in `all` has held. */
  otherwise: (dependency: string, request: Request, protocol: ProtocolName) => ReturnType<Guard['check']> = () =>
    undefined;
  readonly #allowed = new WeakSet<Request>();

  /** Undefined if the requests may be forwarded now. Otherwise it resolves with whether to call it again. */
  check(dependency: string, requests: readonly Request[], protocol: ProtocolName): Promise<boolean> | undefined {
    const refusal = this.refusalOf(dependency, protocol);
    if (refusal !== undefined) return this.#await(Promise.resolve(refusal), requests[0]!, dependency);
    const opening = this.onProtocol(dependency, protocol);
    if (opening !== undefined) return opening.then(() => true);
    const guard = this.all.get(dependency);
    for (const request of requests) {
      if (this.#allowed.has(request)) continue;
      const decision = guard?.check(request) ?? this.otherwise(dependency, request, protocol);
      if (decision !== undefined) return this.#await(decision, request, dependency);
      this.#allowed.add(request);
    }
    return undefined;
  }

  async #await(decision: Promise<string | undefined>, request: Request, dependency: string): Promise<boolean> {
    const refusal = await decision.catch(
      ({ message }: Error) => `Cannot guard ${dependency}, so mqlab did not forward a request to it: ${message}.`,
    );
    if (refusal === undefined) this.#allowed.add(request);
    else this.refusal ??= refusal;
    return refusal === undefined;
  }
}
