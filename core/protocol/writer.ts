import { writeInt16, writeInt32, writeInt64 } from './big-endian.ts';
import { writeUuid } from './uuid-text.ts';

/** A range of bytes that is stored elsewhere, such as a file slice. Only its length matters here. */
export interface ExternalBytes {
  readonly length: number;
}

const INITIAL_BYTES = 512;
/** The allocation unit. It holds about fifty produce responses. */
const BLOCK_BYTES = 4096;
const NO_MEMORY = Buffer.alloc(0);
/** Up to this length, a plain loop is faster than the native UTF-8 encoder. */
const SHORT_BYTES_MAX = 32;
const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA';

/** The unused memory of the previous writer, from `spareFrom` on. Empty while a writer holds it. */
let spare: Buffer = NO_MEMORY;
let spareFrom = 0;

/**
 * Writes Kafka's primitive types into a growing buffer. External parts (record data, file slices) are kept by
 * reference, so a message is a list of parts and record bytes are never copied.
 *
 * Invariant: `length` is the total size of all parts. The caller owns the result of `parts()`, which is never
 * overwritten. The next writer continues after it.
 */
export class Writer {
  private buffer: Buffer;
  private position = 0;
  /** Where the bytes of `buffer` that are not yet in `done` begin. */
  private start = 0;
  private done: (Uint8Array | ExternalBytes)[] = [];
  private doneBytes = 0;

  constructor(initialBytes = INITIAL_BYTES) {
    if (spare.length - spareFrom >= initialBytes) {
      this.buffer = spare;
      this.start = spareFrom;
      this.position = spareFrom;
      spare = NO_MEMORY;
      spareFrom = 0;
    } else this.buffer = Buffer.allocUnsafe(Math.max(initialBytes, BLOCK_BYTES));
  }

  get length(): number {
    return this.doneBytes + this.position - this.start;
  }

  private reserve(bytes: number): number {
    if (this.position + bytes > this.buffer.length) this.grow(bytes);
    const at = this.position;
    this.position = at + bytes;
    return at;
  }

  private grow(bytes: number): void {
    const pending = this.position - this.start;
    const next = Buffer.allocUnsafe(Math.max((pending + bytes) * 2, INITIAL_BYTES));
    this.buffer.copy(next, 0, this.start, this.position);
    this.buffer = next;
    this.start = 0;
    this.position = pending;
  }

  bool(value: boolean): void {
    const at = this.reserve(1);
    this.buffer[at] = value ? 1 : 0;
  }

  int8(value: number): void {
    const at = this.reserve(1);
    this.buffer.writeInt8(value, at);
  }

  int16(value: number): void {
    const at = this.reserve(2);
    writeInt16(this.buffer, value, at);
  }

  uint16(value: number): void {
    const at = this.reserve(2);
    this.buffer.writeUInt16BE(value, at);
  }

  int32(value: number): void {
    const at = this.reserve(4);
    writeInt32(this.buffer, value, at);
  }

  uint32(value: number): void {
    const at = this.reserve(4);
    this.buffer.writeUInt32BE(value, at);
  }

  int64(value: number): void {
    const at = this.reserve(8);
    writeInt64(this.buffer, value, at);
  }

  bigInt64(value: bigint): void {
    const at = this.reserve(8);
    this.buffer.writeBigInt64BE(value, at);
  }

  float64(value: number): void {
    const at = this.reserve(8);
    this.buffer.writeDoubleBE(value, at);
  }

  unsignedVarint(value: number): void {
    let rest = value;
    while (rest > 0x7f) {
      const at = this.reserve(1);
      this.buffer[at] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    const at = this.reserve(1);
    this.buffer[at] = rest;
  }

  varint(value: number): void {
    this.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0);
  }

  /** Zigzag of a safe integer. */
  varlong(value: number): void {
    if (value >= -0x4000_0000 && value < 0x4000_0000) {
      this.varint(value);
      return;
    }
    let rest = value >= 0 ? BigInt(value) * 2n : BigInt(value) * -2n - 1n;
    while (rest > 0x7fn) {
      const at = this.reserve(1);
      this.buffer[at] = Number(rest & 0x7fn) | 0x80;
      rest >>= 7n;
    }
    const at = this.reserve(1);
    this.buffer[at] = Number(rest);
  }

  /** Copies `bytes`. */
  raw(bytes: Uint8Array): void {
    const at = this.reserve(bytes.length);
    this.buffer.set(bytes, at);
  }

  nullableString(value: string | null): void {
    if (value === null) return this.int16(-1);
    const bytes = bytesOf(value);
    if (bytes > 0x7fff) throw new RangeError(`a string of ${bytes} bytes exceeds the limit of 32767`);
    this.int16(bytes);
    this.text(value, bytes);
  }

  compactNullableString(value: string | null): void {
    if (value === null) return this.unsignedVarint(0);
    const bytes = bytesOf(value);
    this.unsignedVarint(bytes + 1);
    this.text(value, bytes);
  }

  private text(value: string, bytes: number): void {
    const at = this.reserve(bytes);
    if (bytes > SHORT_BYTES_MAX || bytes !== value.length) {
      this.buffer.write(value, at, bytes, 'utf8');
      return;
    }
    for (let i = 0; i < bytes; i++) this.buffer[at + i] = value.charCodeAt(i);
  }

  nullableBytes(value: Uint8Array | null): void {
    if (value === null) return this.int32(-1);
    this.int32(value.length);
    this.raw(value);
  }

  compactNullableBytes(value: Uint8Array | null): void {
    if (value === null) return this.unsignedVarint(0);
    this.unsignedVarint(value.length + 1);
    this.raw(value);
  }

  uuid(value: string): void {
    const at = this.reserve(16);
    if (value === ZERO_UUID) {
      this.buffer.fill(0, at, at + 16);
      return;
    }
    writeUuid(this.buffer, value, at);
  }

  arrayCount(count: number): void {
    this.int32(count);
  }

  compactArrayCount(count: number): void {
    this.unsignedVarint(count + 1);
  }

  /** Starts a field that is prefixed with its size as an unsigned varint. Pass the result to `endSized`. */
  beginSized(): number {
    this.reserve(1);
    return this.length;
  }

  /** Writes the size into the byte that `beginSized` reserved. A multi-byte size shifts the field's content. */
  endSized(begin: number): void {
    const bytes = this.length - begin;
    if (begin <= this.doneBytes) return this.endSizedParts(begin, bytes);
    const from = this.position - bytes;
    if (bytes <= 0x7f) {
      this.buffer[from - 1] = bytes;
      return;
    }
    const field = Buffer.from(this.buffer.subarray(from, this.position));
    this.position = from - 1;
    this.unsignedVarint(bytes);
    this.raw(field);
  }

  /**
   * The field contains external parts, so its reserved byte is in a finished part. The size replaces it as a separate
   * part.
   */
  private endSizedParts(begin: number, bytes: number): void {
    let index = 0;
    let at = begin - 1;
    while (at >= this.done[index]!.length) at -= this.done[index++]!.length;
    const own = this.done[index] as Buffer;
    const size = new Writer();
    size.unsignedVarint(bytes);
    this.done.splice(index, 1, own.subarray(0, at), size.toBuffer(), own.subarray(at + 1));
    this.doneBytes += size.length - 1;
  }

  /** Appends parts without copying them. */
  external(parts: readonly (Uint8Array | ExternalBytes)[]): void {
    for (const part of parts) {
      if (part.length === 0) continue;
      this.cut();
      this.done.push(part);
      this.doneBytes += part.length;
    }
  }

  private cut(): void {
    if (this.position === this.start) return;
    this.done.push(this.buffer.subarray(this.start, this.position));
    this.doneBytes += this.position - this.start;
    this.start = this.position;
  }

  /** What was written, in order. */
  parts(): (Uint8Array | ExternalBytes)[] {
    this.cut();
    // Do not let a small retained result pin a large buffer.
    if (this.buffer.length === BLOCK_BYTES) {
      spare = this.buffer;
      spareFrom = this.position;
    }
    this.buffer = NO_MEMORY;
    this.start = 0;
    this.position = 0;
    return this.done;
  }

  /** What was written as one buffer; throws when an external part is not in memory. */
  toBuffer(): Buffer {
    if (this.done.length === 0) return (this.parts()[0] as Buffer | undefined) ?? Buffer.alloc(0);
    return Buffer.concat(
      this.parts().map((part) => {
        if (part instanceof Uint8Array) return part;
        throw new TypeError('an external part is not in memory');
      }),
    );
  }
}

/** The UTF-8 length of a string. */
function bytesOf(value: string): number {
  if (value.length > SHORT_BYTES_MAX) return Buffer.byteLength(value);
  for (let i = 0; i < value.length; i++) if (value.charCodeAt(i) > 0x7f) return Buffer.byteLength(value);
  return value.length;
}

export { ZERO_UUID };
