/**
 * What the service has reached and changed during one command, which may start it on several rigs: to find its topic,
 * to capture a message, and for each job and round. Each rig adds to it when it closes.
 */
import type { BlockedAddress, NetworkResult, ServiceResult } from '../result.ts';
import { type Masks, masked } from '../secrets/data.ts';
import type { Dependency } from '../stores/address.ts';
import { Changes } from '../stores/existing/changes.ts';
import type { FoundStore, FoundStores } from '../stores/existing/found-stores.ts';

/** What one rig has seen. */
export interface Visit {
  readonly network: NetworkResult;
  /** The stores whose changes were all counted. */
  readonly watched: readonly string[];
  /** By store or address: why it was not guarded. */
  readonly gaps: ReadonlyMap<string, string>;
  /** One sentence for each proxy without a request. A later rig of the job may still see one. */
  readonly unused: readonly string[];
  readonly masks: Masks;
}

const BLOCKED_MAX = 100;

export class Footprint {
  readonly #changes = new Map<string, { readonly job: number; readonly changes: Changes }>();
  /** By job. */
  readonly #latest = new Map<number, Visit>();
  /** With `--capture`, only the first rig knows the secrets of the producer's messages. */
  #first: Visit | undefined;
  readonly #gaps = new Map<string, string>();
  readonly #blocked = new Map<string, BlockedAddress>();
  #found: FoundStores | undefined;

  /** Call it before the service starts, with the stores that the user has not named. @throws FoundStoreError */
  async admit(stores: readonly FoundStore[]): Promise<void> {
    if (stores.length === 0) return;
    this.#found ??= new (await import('../stores/existing/found-stores.ts')).FoundStores();
    await this.#found.admit(stores);
  }

  /** Call it when the last rig has closed. */
  async close(): Promise<void> {
    await this.#found?.close();
  }

  /** `--init` may try a second configuration, in which a name stands for another store. */
  changesOf({
    job = 1,
    dependencies,
  }: {
    readonly job?: number;
    readonly dependencies: readonly Dependency[];
  }): Changes {
    const key = JSON.stringify([job, ...dependencies.map(({ name, text }) => `${name}=${text}`).sort()]);
    if (!this.#changes.has(key)) this.#changes.set(key, { job, changes: new Changes() });
    return this.#changes.get(key)!.changes;
  }

  add(visit: Visit, job = 1): void {
    this.#first ??= visit;
    this.#latest.set(job, visit);
    for (const [name, text] of visit.gaps) this.#gaps.set(name, text);
    for (const each of visit.network.blocked ?? [])
      if (this.#blocked.size < BLOCKED_MAX) this.#blocked.set(each.address, each);
  }

  /** Masked. Empty if nothing was started. */
  get result(): Pick<ServiceResult, 'existingData' | 'network'> {
    const visits = [...this.#latest.values()];
    if (visits.length === 0) return {};
    const changes = [...this.#changes.values()]
      .sort((a, b) => a.job - b.job)
      .flatMap(({ job, changes: { rows } }) => rows.map((row) => (visits.length > 1 ? { ...row, job } : row)));
    const unguarded = [...new Set([...this.#gaps.values(), ...visits.flatMap(({ unused }) => unused)])];
    const stores = [...new Set(visits.flatMap(({ watched }) => watched))].filter((name) => !this.#gaps.has(name));
    const { network } = visits[0]!;
    const result = {
      ...(stores.length + changes.length + unguarded.length > 0 && { existingData: { stores, changes, unguarded } }),
      network: { ...network, ...(network.blocked && { blocked: [...this.#blocked.values()] }) },
    };
    return [...new Set([this.#first!, ...visits])].reduce((each, { masks }) => masked(each, masks), result);
  }
}
