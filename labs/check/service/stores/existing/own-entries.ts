/**
 * The entries that earlier checks on this machine have created, and that nothing has written since. A later check may
 * replace those. A file in the cache has a hash of the server, the name and the version of each.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { cacheDirectory } from '../../cache-directory.ts';

const LINES_MAX = 50_000;

export class OwnEntries {
  readonly #server: string;
  readonly #file = join(cacheDirectory(), 'created-entries');
  readonly #hashes: ReadonlySet<string>;

  constructor(server: string) {
    this.#server = server;
    const lines = attempt(() => readFileSync(this.#file, 'utf8').split('\n')) ?? [];
    if (lines.length > 2 * LINES_MAX) attempt(() => writeFileSync(this.#file, lines.slice(-LINES_MAX).join('\n')));
    this.#hashes = new Set(lines);
  }

  has(name: string, version: string): boolean {
    return this.#hashes.has(this.#hashOf(name, version));
  }

  save(entries: readonly (readonly [name: string, version: string])[]): void {
    if (entries.length === 0) return;
    attempt(() => mkdirSync(cacheDirectory(), { recursive: true, mode: 0o700 }));
    attempt(() => appendFileSync(this.#file, entries.map((each) => `${this.#hashOf(...each)}\n`).join('')));
  }

  #hashOf(name: string, version: string): string {
    return createHash('sha256').update(`${this.#server}\0${name}\0${version}`).digest('base64url').slice(0, 22);
  }
}
