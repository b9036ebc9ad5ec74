/**
 * CRC-32C, LZ4 frames and snappy blocks from the WebAssembly file of `@platformatic/wasm-utils`. It is built from the
 * same Rust libraries as the addons, lz4_flex and snap.
 *
 * The package's own JavaScript is not used. It compiles the file on import, and keeps its instance after a failure.
 *
 * Invariant: no input affects the next. Corrupt input traps and leaks the call's memory, so the instance is replaced.
 * The caller must bound the size of the output (`protocol/lz4-frame.ts`, `protocol/snappy-block.ts`).
 */
import { type WasmMemory, wasmFile } from './wasm-file.ts';

type Operation = `${'lz4' | 'snappy'}_${'compress' | 'decompress'}`;

/** An operation returns the position of its output in the high 32 bits, and the length in the low 32 bits. */
interface Exports extends Readonly<Record<Operation, (at: number, bytes: number) => bigint>> {
  readonly memory: WasmMemory;
  alloc(bytes: number): number;
  dealloc(at: number, bytes: number): void;
  crc32c(at: number, bytes: number): number;
}

interface Instance {
  readonly exports: Exports;
  /** A view of the whole memory. Its length becomes 0 when the memory grows. */
  heap: Uint8Array;
  inputAt: number;
  inputBytesMax: number;
}

const INPUT_BYTES_MIN = 64 * 1024;
/** WebAssembly memory cannot shrink, so a larger instance is dropped after its call. */
const KEPT_BYTES_MAX = 32 * 1024 * 1024;

const instantiate = wasmFile<Exports>('@platformatic/wasm-utils', 'dist/native.wasm');
let kept: Instance | null = null;

export function wasmCrc32c(bytes: Uint8Array): number {
  const instance = withInput(bytes);
  const crc = instance.exports.crc32c(instance.inputAt, bytes.length) >>> 0;
  keep(instance);
  return crc;
}

/** Returns a new buffer. Throws for corrupt input. */
export function wasmCodec(operation: Operation, bytes: Uint8Array): Buffer {
  const instance = withInput(bytes);
  let result: bigint;
  try {
    result = instance.exports[operation](instance.inputAt, bytes.length);
  } catch (cause) {
    throw new Error(operation.endsWith('_decompress') ? 'corrupt input' : 'out of memory', { cause });
  }
  const at = Number(BigInt.asUintN(32, result >> 32n));
  const length = Number(BigInt.asUintN(32, result));
  const output = Buffer.from(heapOf(instance).subarray(at, at + length));
  if (length > 0) instance.exports.dealloc(at, length);
  keep(instance);
  return output;
}

/** Takes the instance, and copies `bytes` into it. It is used again only if the caller returns it with `keep`. */
function withInput(bytes: Uint8Array): Instance {
  const instance = kept ?? create();
  kept = null;
  if (bytes.length > instance.inputBytesMax) {
    instance.exports.dealloc(instance.inputAt, instance.inputBytesMax);
    instance.inputAt = instance.exports.alloc(bytes.length) >>> 0;
    instance.inputBytesMax = bytes.length;
  }
  heapOf(instance).set(bytes, instance.inputAt);
  return instance;
}

function keep(instance: Instance): void {
  if (heapOf(instance).length <= KEPT_BYTES_MAX) kept = instance;
}

function create(): Instance {
  const exports = instantiate();
  return { exports, heap: new Uint8Array(0), inputAt: exports.alloc(INPUT_BYTES_MIN), inputBytesMax: INPUT_BYTES_MIN };
}

function heapOf(instance: Instance): Uint8Array {
  if (instance.heap.length === 0) instance.heap = new Uint8Array(instance.exports.memory.buffer);
  return instance.heap;
}
