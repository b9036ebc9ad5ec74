/** The stores of one run, and the connections to them. */
import type { Life } from '../../kit/application/life.ts';
import type { EffectsReadData } from '../../kit/history/history.ts';
import type { OpenStores } from '../../kit/stores/open-stores.ts';
import type { DatabaseSession, KeyValueSession } from '../../kit/stores/store.ts';
import type { Order, Strategy } from './strategies/strategy.ts';

interface Sessions {
  readonly database: DatabaseSession;
  readonly redis: KeyValueSession;
}

/** A consumer's connections close with its process. */
export class Connections {
  readonly #stores: OpenStores;
  readonly #open = new Map<Life, Sessions>();

  constructor(stores: OpenStores) {
    this.#stores = stores;
  }

  async open(life: Life): Promise<Sessions> {
    const [database, redis] = await Promise.all([this.#stores.database.connect(), this.#stores.redis.connect()]);
    const sessions = { database, redis };
    this.#open.set(life, sessions);
    // It was killed while connecting.
    if (!life.isCurrent) this.close(life);
    await life.goOn();
    return sessions;
  }

  close(life: Life): void {
    const sessions = this.#open.get(life);
    this.#open.delete(life);
    sessions?.database.disconnect();
    sessions?.redis.disconnect();
  }

  /** Counts the effects of each order on new connections. */
  async readEffects(strategy: Strategy, orders: readonly Order[]): Promise<EffectsReadData> {
    const readers = { database: await this.#stores.database.connect(), redis: await this.#stores.redis.connect() };
    const found = new Map(await strategy.effects(readers, orders));
    readers.database.disconnect();
    readers.redis.disconnect();
    return { type: 'effects-read', counts: orders.map(({ id, text }) => [text, found.get(id) ?? 0]) };
  }

  /** Closes all connections and the stores. */
  async end(): Promise<void> {
    for (const life of this.#open.keys()) this.close(life);
    await this.#stores.database.close().finally(() => this.#stores.redis.close());
  }
}
