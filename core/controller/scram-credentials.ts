import type { ScramCredential } from '../security/scram.ts';

/**
 * The SCRAM credentials in the metadata, by user and mechanism id.
 *
 * Invariant: only `replay` and `remove` change them.
 */
const NONE: ReadonlyMap<number, ScramCredential> = new Map();

export class ScramCredentials {
  private readonly byUser = new Map<string, Map<number, ScramCredential>>();

  users(): string[] {
    return [...this.byUser.keys()];
  }

  /** By mechanism. */
  of(user: string): ReadonlyMap<number, ScramCredential> {
    return this.byUser.get(user) ?? NONE;
  }

  reset(): void {
    this.byUser.clear();
  }

  /** Copies the record's bytes, because they are views of a reused buffer. */
  replay(record: ScramCredential & { readonly name: string; readonly mechanism: number }): void {
    const credentials = this.byUser.get(record.name) ?? new Map<number, ScramCredential>();
    credentials.set(record.mechanism, {
      salt: Buffer.from(record.salt),
      storedKey: Buffer.from(record.storedKey),
      serverKey: Buffer.from(record.serverKey),
      iterations: record.iterations,
    });
    this.byUser.set(record.name, credentials);
  }

  remove(user: string, mechanism: number): void {
    const credentials = this.byUser.get(user);
    credentials?.delete(mechanism);
    if (credentials?.size === 0) this.byUser.delete(user);
  }
}
