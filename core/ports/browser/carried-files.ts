/**
 * Browser shim for `node:fs`: read-only access to bundled files (versions, records, WebAssembly) by their checkout
 * paths. A broker's own files live in the simulator instead.
 */
import { Buffer } from './buffer.ts';

const carried = new Map<string, Uint8Array>();

/** Registers bundled files by absolute path. */
export function carry(files: Readonly<Record<string, Uint8Array>>): void {
  for (const [path, bytes] of Object.entries(files)) carried.set(path, bytes);
}

function found(path: unknown): Uint8Array {
  const name = String(path).replace(/^file:\/\//, '');
  const bytes = carried.get(name);
  if (bytes !== undefined) return bytes;
  throw Object.assign(new Error(`ENOENT: ${name} is not bundled for the browser`), { code: 'ENOENT' });
}

export function existsSync(path: unknown): boolean {
  return carried.has(String(path).replace(/^file:\/\//, ''));
}

export function readFileSync(path: unknown, options?: string | { readonly encoding?: string }): Buffer | string {
  const bytes = Buffer.from(found(path));
  const encoding = typeof options === 'string' ? options : options?.encoding;
  return encoding === undefined ? bytes : bytes.toString(encoding as BufferEncoding);
}

export async function readFile(path: unknown, options?: string): Promise<Buffer | string> {
  return readFileSync(path, options);
}

/** Implements only what `for await` needs. */
export function createReadStream(path: unknown): AsyncIterable<Buffer> & { destroy(): void } {
  return {
    destroy: () => {},
    async *[Symbol.asyncIterator]() {
      yield Buffer.from(found(path));
    },
  };
}

export default { createReadStream, existsSync, readFileSync };
