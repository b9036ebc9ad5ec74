/** The stores for generated cases. Each server starts when it is first needed. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startPostgres, whyNoPostgres } from '../../../../../kit/postgres-server.ts';
import { startClickhouse, whyNoClickhouse } from '../../../../../kit/test/clickhouse-server.ts';
import { startMariadb, whyNoMariadb } from '../../../../../kit/test/mariadb-server.ts';
import { startMongo, whyNoMongo } from '../../../../../kit/test/mongo-server.ts';
import { startOpenSearch, whyNoOpenSearch } from '../../../../../kit/test/opensearch-server.ts';
import { startRedis, whyNoRedis } from '../../../../../kit/test/redis-server.ts';
import { startS3, whyNoS3 } from '../../../../../kit/test/s3-server.ts';
import type { StoreKind } from './cases.ts';

const SERVERS = {
  postgresql: [startPostgres, whyNoPostgres],
  mysql: [startMariadb, whyNoMariadb],
  clickhouse: [() => startClickhouse().then(({ httpUrl, stop }) => ({ url: httpUrl, stop })), whyNoClickhouse],
  redis: [startRedis, whyNoRedis],
  mongodb: [startMongo, whyNoMongo],
  elasticsearch: [startOpenSearch, whyNoOpenSearch],
  s3: [startS3, whyNoS3],
} as const;

export function whyNo(store: StoreKind): string | null {
  return store === 'sqlite' ? null : SERVERS[store][1]();
}

export class Servers implements AsyncDisposable {
  readonly #started = new Map<StoreKind, { readonly url: string; stop(): Promise<void> }>();
  readonly #directory = mkdtempSync(join(tmpdir(), 'mqlab-generated-'));
  #files = 0;

  async addressOf(store: StoreKind): Promise<string> {
    if (store === 'sqlite') return join(this.#directory, `${this.#files++}.db`);
    if (!this.#started.has(store)) this.#started.set(store, await SERVERS[store][0]());
    return this.#started.get(store)!.url;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#started.values()].map((each) => each.stop()));
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
