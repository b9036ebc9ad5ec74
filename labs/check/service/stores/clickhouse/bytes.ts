/** The primitives of ClickHouse's native protocol. A packet has no length prefix, so only decoding finds its end. */
import { checkedSize } from '../../protocols/protocol.ts';

const INCOMPLETE = new RangeError('Incomplete packet');

export class Input {
  at = 0;
  #bytes: Buffer;
  readonly #more: (() => Buffer) | undefined;

  /** @param more Returns the bytes that follow, when they are needed. */
  constructor(bytes: Buffer, more?: () => Buffer) {
    this.#bytes = bytes;
    this.#more = more;
  }

  get remaining(): number {
    return this.#bytes.length - this.at;
  }

  #need(length: number): void {
    while (length > this.remaining) {
      if (this.#more === undefined) throw INCOMPLETE;
      checkedSize(this.at + length);
      this.#bytes = Buffer.concat([this.#bytes, this.#more()]);
    }
  }

  take(length: number): Buffer {
    this.#need(checkedSize(length));
    return this.#bytes.subarray(this.at, (this.at += length));
  }

  byte(): number {
    this.#need(1);
    return this.#bytes[this.at++]!;
  }

  uint64(): number {
    return Number(this.take(8).readBigUInt64LE());
  }

  /** Exact up to 2^53. */
  varint(): number {
    for (let value = 0, scale = 1; scale < 2 ** 70; scale *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    throw new RangeError('Invalid varint');
  }

  string(encoding?: BufferEncoding): string {
    const length = checkedSize(this.varint());
    this.#need(length);
    return this.#bytes.toString(encoding, this.at, (this.at += length));
  }

  skip(...fields: readonly ('byte' | 'uint64' | 'varint' | 'string')[]): void {
    for (const field of fields) this[field]();
  }

  list<T>(count: number, read: (index: number) => T): T[] {
    const items: T[] = [];
    for (checkedSize(count); items.length < count;) items.push(read(items.length));
    return items;
  }
}

/** Decodes the start of `bytes`. Returns null if more are needed, and throws if they are malformed. */
export function whole<T>(bytes: Buffer, read: (input: Input) => T): { value: T; size: number } | null {
  const input = new Input(bytes);
  try {
    return { value: read(input), size: input.at };
  } catch (error) {
    if (error === INCOMPLETE) return null;
    throw error;
  }
}

/** A number is a varint, and a string follows its length. */
export function encode(...fields: readonly (number | string | Buffer)[]): Buffer {
  const parts = fields.map((field) => {
    if (typeof field === 'string') return encode(Buffer.byteLength(field), Buffer.from(field));
    if (typeof field !== 'number') return field;
    return field < 0x80 ? Buffer.of(field) : encode(Buffer.of(0x80 | (field % 128)), Math.floor(field / 128));
  });
  return Buffer.concat(parts);
}

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}
