/** `search/settle.ts` of release 3f08882. */
import type { Search } from '../faults/profile.ts';
import type { Message } from '../rig/messages.ts';
import type { Injection } from '../run/injection.ts';
import { awaitMessages, type Settled } from '../run/wait.ts';

export type { Settled };

/** @deprecated Use `awaitMessages`. */
export class Settling {
  readonly #arguments: Parameters<typeof awaitMessages>;

  constructor(search: Search, batch: readonly Message[], injection: Injection | null) {
    this.#arguments = [search, batch, injection];
  }

  wait(): Promise<Settled> {
    return awaitMessages(...this.#arguments);
  }
}
