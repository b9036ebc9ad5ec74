/** Reads a complete frame from left to right. Reading past its end throws a RangeError. */
export class Cursor {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  take(length: number): Buffer {
    if (!(length >= 0 && length <= this.remaining)) throw new RangeError(`Expected ${length} more bytes`);
    return this.#bytes.subarray(this.#at, (this.#at += length));
  }

  rest(): Buffer {
    return this.take(this.remaining);
  }

  byte(): number {
    return this.take(1)[0]!;
  }

  uintBE(length: number): number {
    return this.take(length).readUIntBE(0, length);
  }

  int32BE(): number {
    return this.take(4).readInt32BE();
  }

  uintLE(length: number): number {
    return this.take(length).readUIntLE(0, length);
  }

  /** As in Protobuf and Avro: seven bits per byte, the lowest first. */
  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n && this.remaining > 0; shift += 7n) {
      const byte = this.#bytes[this.#at++]!;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new RangeError('Invalid varint');
  }

  zigzag(): bigint {
    const value = this.varint();
    return (value >> 1n) ^ -(value & 1n);
  }

  /** A string that ends with a zero byte. */
  cString(): string {
    const text = this.take(this.#bytes.indexOf(0, this.#at) - this.#at).toString();
    this.#at++;
    return text;
  }

  list<T>(count: number, read: (index: number) => T): T[] {
    const items: T[] = [];
    while (items.length < count) items.push(read(items.length));
    return items;
  }
}
