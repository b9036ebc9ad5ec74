/**
 * libzstd, from the WebAssembly file of `@bokuweb/zstd-wasm`. The package's own JavaScript is not used, because it
 * loads asynchronously and allocates whatever size a frame declares.
 *
 * Invariants:
 * - The output is bounded by the caller's limit. No memory is allocated for a frame's declared size or window.
 * - A result is a view of the instance's memory, and is valid until the next call.
 * - No input affects the next. libzstd resets its context for each frame, and an instance that trapped is replaced.
 */
import { type WasmMemory, wasmFile } from '@mqlab/core/addons/wasm-file.ts';

/** The file's names are minified. They are listed at the end of the package's `zstd.js`, and can change with it. */
interface Exports {
  readonly f: WasmMemory;
  /** The C runtime's constructors. */
  g(): void;
  /** ZSTD_compressBound */
  i(bytes: number): number;
  /** ZSTD_createCCtx */
  j(): number;
  /** ZSTD_compress_usingDict */
  l(context: number, to: number, toBytes: number, at: number, bytes: number, dict: 0, size: 0, level: number): number;
  /** ZSTD_createDCtx */
  n(): number;
  /** ZSTD_decompress_usingDict */
  q(context: number, to: number, toBytes: number, at: number, bytes: number, dict: 0, size: 0): number;
  /** malloc */
  s(bytes: number): number;
  /** free */
  t(at: number): void;
}

const PAGE_BYTES = 64 * 1024;
const FIRST_OUTPUT_BYTES = 4 * 1024 * 1024;
/** The instance can address 2 GiB. */
const OUTPUT_BYTES_MAX = 1024 * 1024 * 1024;
/** WebAssembly memory cannot shrink, so a larger instance is dropped after its call. */
const KEPT_BYTES_MAX = 48 * 1024 * 1024;
/** A function returns a negated ZSTD_ErrorCode on failure. */
const DESTINATION_TOO_SMALL = -70;

const instantiate = wasmFile<Exports>('@bokuweb/zstd-wasm', 'dist/common/zstd.wasm');

class Libzstd {
  readonly #exports: Exports;
  readonly #compressor: number;
  readonly #decompressor: number;
  /** One allocation holds the input, followed by the output. */
  #at = 0;
  #bytes = 0;

  constructor() {
    const abort = (): never => {
      throw new Error('libzstd aborted');
    };
    this.#exports = instantiate({
      a: { a: abort, b: abort, c: abort, d: abort, e: (bytes: number) => this.#grow(bytes >>> 0) },
    });
    this.#exports.g();
    this.#compressor = this.#exports.j();
    this.#decompressor = this.#exports.n();
  }

  get memoryBytes(): number {
    return this.#exports.f.buffer.byteLength;
  }

  compress(input: Uint8Array, level: number): Uint8Array | number {
    const bytesMax = this.#exports.i(input.length);
    const to = this.#load(input, bytesMax);
    return this.#result(to, this.#exports.l(this.#compressor, to, bytesMax, this.#at, input.length, 0, 0, level));
  }

  /** Most frames do not declare their size, so a frame that does not fit is decoded again into more memory. */
  decompress(input: Uint8Array, bytesMax: number): Uint8Array | number {
    for (let bytes = Math.min(bytesMax, FIRST_OUTPUT_BYTES); ; bytes = Math.min(bytesMax, 4 * bytes)) {
      const to = this.#load(input, bytes);
      const result = this.#exports.q(this.#decompressor, to, bytes, this.#at, input.length, 0, 0);
      if (result !== DESTINATION_TOO_SMALL || bytes === bytesMax) return this.#result(to, result);
    }
  }

  /** Copies the input into the instance, and returns the position for the output. */
  #load(input: Uint8Array, outputBytes: number): number {
    const bytes = input.length + outputBytes;
    if (bytes > this.#bytes) {
      this.#exports.t(this.#at);
      this.#at = this.#exports.s(bytes);
      this.#bytes = bytes;
      if (this.#at === 0) throw new RangeError(`libzstd cannot allocate ${bytes} bytes`);
    }
    new Uint8Array(this.#exports.f.buffer).set(input, this.#at);
    return this.#at + input.length;
  }

  #result(at: number, bytesOrError: number): Uint8Array | number {
    return bytesOrError < 0 ? bytesOrError : new Uint8Array(this.#exports.f.buffer, at, bytesOrError);
  }

  /** emscripten_resize_heap */
  #grow(bytes: number): boolean {
    try {
      this.#exports.f.grow(Math.ceil((bytes - this.memoryBytes) / PAGE_BYTES));
      return true;
    } catch {
      return false;
    }
  }
}

let kept: Libzstd | null = null;
let isAvailable: boolean | undefined;

/** Loads libzstd on the first call. Returns false if WebAssembly is disabled, or the address space is limited. */
export function hasLibzstd(): boolean {
  if (isAvailable !== undefined) return isAvailable;
  try {
    kept ??= new Libzstd();
    isAvailable = true;
  } catch {
    isAvailable = false;
  }
  return isAvailable;
}

export function compressBorrowed(input: Uint8Array, level: number): Uint8Array {
  const result = withInstance((libzstd) => libzstd.compress(input, level));
  if (typeof result === 'number') throw new Error(`compression failed (libzstd error ${-result})`);
  return result;
}

/** Throws a RangeError if the content is larger than `bytesMax`, and an Error if the input is corrupt. */
export function decompressBorrowed(input: Uint8Array, bytesMax: number): Uint8Array {
  if (input.length === 0) throw new Error('unexpected end of file');
  const limit = Math.min(bytesMax, OUTPUT_BYTES_MAX);
  const result = withInstance((libzstd) => libzstd.decompress(input, limit));
  if (typeof result !== 'number') return result;
  if (result !== DESTINATION_TOO_SMALL) throw new Error(`corrupt input (libzstd error ${-result})`);
  const error = new RangeError(`Cannot create a Buffer larger than ${limit} bytes`);
  throw Object.assign(error, { code: 'ERR_BUFFER_TOO_LARGE' });
}

function withInstance<Result>(use: (libzstd: Libzstd) => Result): Result {
  const libzstd = kept ?? new Libzstd();
  kept = null;
  const result = use(libzstd);
  if (libzstd.memoryBytes <= KEPT_BYTES_MAX) kept = libzstd;
  return result;
}
