/**
 * Keeps a check from replacing the user's objects. Many sinks name an object by its offset, and the offsets of mqlab's
 * broker start at 0.
 *
 * The objects of an earlier check may be replaced. A file in the cache has the hash and the time of each.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../attempt.ts';
import { cacheDirectory } from '../../cache-directory.ts';
import type { Login, OverwriteGuard } from '../store.ts';
import { type Client, connect } from './client.ts';

const LINES_MAX = 50_000;
/** A fault can hold a request for this long after it was allowed. */
const DELAY_MS_MAX = 120_000;

export async function openGuard(login: Login): Promise<OverwriteGuard> {
  return new Guard(await connect(login), login);
}

class Guard implements OverwriteGuard {
  readonly #client: Client;
  readonly #server: string;
  readonly #file = join(cacheDirectory(), 'written-objects');
  /** By hash: when a check last wrote the object, on the server's clock. */
  readonly #writtenAtMs = new Map<string, number>();

  constructor(client: Client, { host, port }: Login) {
    this.#client = client;
    this.#server = `${host}:${port}`;
    attempt(() => mkdirSync(cacheDirectory(), { recursive: true, mode: 0o700 }));
    const lines = attempt(() => readFileSync(this.#file, 'utf8').split('\n')) ?? [];
    if (lines.length > 2 * LINES_MAX) attempt(() => writeFileSync(this.#file, lines.slice(-LINES_MAX).join('\n')));
    for (const [hash, atMs] of lines.map((line) => line.split(' '))) this.#writtenAtMs.set(hash!, Number(atMs));
  }

  async allows(path: string): Promise<boolean> {
    const hash = createHash('sha256').update(`${this.#server}/${path}`).digest('base64url').slice(0, 22);
    const { bytes, modifiedAtMs, nowMs } = await this.#client.head(path);
    const isOwn = modifiedAtMs <= (this.#writtenAtMs.get(hash) ?? 0) + DELAY_MS_MAX;
    // One that is newer than the check is from --seed, or from another job.
    if (bytes !== 0 && !isOwn && !(modifiedAtMs > this.#client.connectedAtMs)) return false;
    this.#writtenAtMs.set(hash, nowMs);
    attempt(() => appendFileSync(this.#file, `${hash} ${nowMs}\n`));
    return true;
  }

  close(): void {
    this.#client.close();
  }
}
