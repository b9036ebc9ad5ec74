/**
 * The client quotas in the metadata, by entity (user, client-id, both, or ip) and key.
 *
 * Invariant: only `replay` changes them, and an entity without quotas is absent. `revision` increases with every
 * change, so that derived state can detect that it is stale.
 */
export const USER_ENTITY = 'user';
export const CLIENT_ID_ENTITY = 'client-id';
export const IP_ENTITY = 'ip';

/** The only host name that is allowed for an ip entity. */
export const LOCALHOST = 'localhost';

/** Entity type → name. A null name is the default entity of that type. */
export type QuotaEntity = ReadonlyMap<string, string | null>;

export interface EntityQuotas {
  readonly entity: QuotaEntity;
  readonly values: ReadonlyMap<string, number>;
}

interface ClientQuotaChange {
  readonly entity: readonly { readonly entityType: string; readonly entityName: string | null }[];
  readonly key: string;
  readonly value: number;
  readonly remove: boolean;
}

const NO_QUOTAS: ReadonlyMap<string, number> = new Map();

export class ClientQuotas {
  private readonly byEntity = new Map<string, { readonly entity: QuotaEntity; readonly values: Map<string, number> }>();
  private changes = 0;

  get revision(): number {
    return this.changes;
  }

  /** In the order in which the entities got their first quota. */
  entities(): Iterable<EntityQuotas> {
    return this.byEntity.values();
  }

  quotasOf(entity: QuotaEntity): ReadonlyMap<string, number> {
    return this.byEntity.get(entityKey(entity))?.values ?? NO_QUOTAS;
  }

  reset(): void {
    this.changes++;
    this.byEntity.clear();
  }

  replay(change: ClientQuotaChange): void {
    this.changes++;
    const entity = new Map(change.entity.map(({ entityType, entityName }) => [entityType, entityName]));
    const key = entityKey(entity);
    const found = this.byEntity.get(key) ?? { entity, values: new Map<string, number>() };
    if (change.remove) found.values.delete(change.key);
    else found.values.set(change.key, change.value);
    if (found.values.size === 0) this.byEntity.delete(key);
    else this.byEntity.set(key, found);
  }
}

/** A key that does not depend on the order of the entity's types. */
export function entityKey(entity: QuotaEntity): string {
  return JSON.stringify([...entity].sort(([a], [b]) => (a < b ? -1 : 1)));
}
