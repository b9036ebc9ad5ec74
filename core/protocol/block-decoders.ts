import { BLOCK_DECODERS_BASE64 } from './block-decoders-binary.ts';
import { HEADER_BYTES, isXerial } from './snappy-block.ts';

/**
 * Decompresses common lz4 and snappy input into reused memory, which their libraries cannot do. This file reads the
 * framing, and the WebAssembly in `block-decoders.wat` decodes the blocks.
 *
 *     │ output →                  │ spare │ input →                  │ spare │
 *
 * Invariant: a result is what the library would return, and is valid until the next call. Null leaves the input to the
 * library: it is corrupt, too large or in a rare framing, or the runtime has no WebAssembly.
 */
const OUTPUT_BYTES_MAX = 4 * 1024 * 1024;
const INPUT_BYTES_MAX = 2 * 1024 * 1024;
const PAGE_BYTES = 64 * 1024;
const INPUT_AT = OUTPUT_BYTES_MAX + PAGE_BYTES;
const SIZE_BYTES = 4;

const LZ4_HEADER_BYTES = 7;
/**
 * The block size for each frame header with independent blocks, no checksums and no content size. The Java client and
 * librdkafka write the first.
 */
const LZ4_BLOCK_BYTES: ReadonlyMap<string, number> = new Map([
  ['04224d18604082', 64 * 1024],
  ['04224d186050fb', 256 * 1024],
  ['04224d18606051', 1024 * 1024],
  ['04224d18607073', 4 * 1024 * 1024],
]);
/** Enough for any length that fits in the output. */
const VARINT_BITS_MAX = 28;

/** Takes positions in the memory, and returns the end of the output or REJECTED. */
type BlockDecoder = (at: number, end: number, start: number, limit: number) => number;
const REJECTED = -1;

interface Decoders {
  /** Only the pages that were written count as resident memory. */
  readonly memory: Buffer;
  readonly lz4: BlockDecoder;
  readonly snappy: BlockDecoder;
}

/** The part of the global that is used here. Node's types do not declare it. */
declare const WebAssembly: {
  readonly Memory: new (pages: { initial: number }) => { readonly buffer: ArrayBuffer };
  readonly Module: new (binary: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Omit<Decoders, 'memory'> };
};

let loaded: Decoders | null | undefined;

/** `lz4-frame.ts` describes the framing. */
export function decodeLz4(frame: Buffer): Buffer | null {
  const blockBytes = LZ4_BLOCK_BYTES.get(frame.toString('hex', 0, LZ4_HEADER_BYTES));
  if (blockBytes === undefined) return null;
  const decoders = withInput(frame);
  if (decoders === null) return null;
  let to = 0;
  for (let at = LZ4_HEADER_BYTES; at + SIZE_BYTES <= frame.length;) {
    const word = frame.readInt32LE(at);
    at += SIZE_BYTES;
    if (word === 0) return at === frame.length ? decoders.memory.subarray(0, to) : null;
    const length = word & 0x7fff_ffff;
    const isPlain = word < 0;
    const limit = Math.min(to + blockBytes, OUTPUT_BYTES_MAX);
    if (to + length > limit || at + length > frame.length) return null;
    const end = isPlain
      ? to + frame.copy(decoders.memory, to, at, at + length)
      : decoders.lz4(INPUT_AT + at, INPUT_AT + at + length, to, limit);
    // The library stops at an empty block.
    if (end === REJECTED || end === to) return null;
    to = end;
    at += length;
  }
  return null;
}

/** `snappy-block.ts` describes the framings. */
export function decodeSnappy(input: Buffer): Buffer | null {
  const decoders = withInput(input);
  if (decoders === null) return null;
  const end = isXerial(input) ? xerialBlocks(decoders, input) : snappyBlock(decoders, 0, input.length, 0);
  return end === REJECTED ? null : decoders.memory.subarray(0, end);
}

function xerialBlocks(decoders: Decoders, input: Buffer): number {
  let to = 0;
  for (let at = HEADER_BYTES; at < input.length && to !== REJECTED;) {
    const length = at + SIZE_BYTES <= input.length ? input.readInt32BE(at) : 0;
    at += SIZE_BYTES;
    if (length < 1 || at + length > input.length) return REJECTED;
    to = snappyBlock(decoders, at, at + length, to);
    at += length;
  }
  return to;
}

/** A block starts with its decompressed length as a varint, and must fill that length exactly. */
function snappyBlock({ memory, snappy }: Decoders, from: number, end: number, to: number): number {
  let limit = to;
  for (let at = from, shift = 0; at < end && shift < VARINT_BITS_MAX; shift += 7) {
    const byte = memory[INPUT_AT + at++]!;
    limit += (byte & 0x7f) << shift;
    if (byte >= 0x80) continue;
    return limit <= OUTPUT_BYTES_MAX && snappy(INPUT_AT + at, INPUT_AT + end, to, limit) === limit ? limit : REJECTED;
  }
  return REJECTED;
}

/** Copies `input` to INPUT_AT. The decoders are compiled on first use. */
function withInput(input: Buffer): Decoders | null {
  if (input.length > INPUT_BYTES_MAX) return null;
  if (loaded === undefined) loaded = load();
  loaded?.memory.set(input, INPUT_AT);
  return loaded;
}

function load(): Decoders | null {
  try {
    const memory = new WebAssembly.Memory({ initial: (INPUT_AT + INPUT_BYTES_MAX) / PAGE_BYTES + 1 });
    const module = new WebAssembly.Module(Buffer.from(BLOCK_DECODERS_BASE64, 'base64'));
    const { lz4, snappy } = new WebAssembly.Instance(module, { host: { memory } }).exports;
    return { memory: Buffer.from(memory.buffer), lz4, snappy };
  } catch {
    return null; // WebAssembly is disabled or lacks SIMD, or the address space is limited.
  }
}
