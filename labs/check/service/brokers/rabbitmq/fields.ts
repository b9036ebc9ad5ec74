/** Reads and writes the data types of AMQP 0-9-1. Field tables use the type letters of RabbitMQ's errata to the specification. */

/** The bytes are not AMQP 0-9-1, or exceed a limit. The decoder throws nothing else. */
export class AmqpError extends Error {}

export type Table = Readonly<Record<string, unknown>>;

const DEPTH_MAX = 32;

export class FieldReader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#position === this.#bytes.length;
  }

  take(count: number): Buffer {
    const left = this.#bytes.length - this.#position;
    if (count > left) throw new AmqpError(`Expected ${count} bytes in a field, got ${left}`);
    this.#position += count;
    return this.#bytes.subarray(this.#position - count, this.#position);
  }

  /** An unsigned integer. One of 8 bytes is rounded above 2^53. */
  integer(bytes: 1 | 2 | 4 | 8): number {
    return bytes === 8 ? Number(this.take(8).readBigUInt64BE()) : this.take(bytes).readUIntBE(0, bytes);
  }

  shortString(): string {
    return this.take(this.integer(1)).toString();
  }

  /** A long string, or a table that is still encoded. */
  longBytes(): Buffer {
    return this.take(this.integer(4));
  }

  rest(): Buffer {
    return this.take(this.#bytes.length - this.#position);
  }

  /** The bytes that `read` consumes. */
  encoded(read: () => unknown): Buffer {
    const start = this.#position;
    read();
    return this.#bytes.subarray(start, this.#position);
  }
}

export function unsigned(value: number, size: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes.subarray(8 - size);
}

export function shortString(text: string): Buffer {
  const bytes = Buffer.from(text).subarray(0, 255);
  return Buffer.concat([unsigned(bytes.length, 1), bytes]);
}

export function longBytes(bytes: Buffer): Buffer {
  return Buffer.concat([unsigned(bytes.length, 4), bytes]);
}

/** A field of a table. The value is still encoded, and begins with its type letter, so a copy keeps its exact type. */
type Entry = readonly [name: string, value: Buffer];

export function entriesOf(table: Buffer): Entry[] {
  return readAll(table, (reader) => [reader.shortString(), reader.encoded(() => nextValue(reader, 0))]);
}

export function encodeTable(entries: readonly Entry[]): Buffer {
  return Buffer.concat(entries.flatMap(([name, value]) => [shortString(name), value]));
}

/** The encoded items of an encoded array. */
export function itemsOf(array: Buffer): Buffer[] {
  return readAll(array, (reader) => reader.encoded(() => nextValue(reader, 0)));
}

/** @param type `S` for a string, `F` for a table or `A` for an array. */
export function sizedValue(type: string, bytes: Buffer): Buffer {
  return Buffer.concat([Buffer.from(type), longBytes(bytes)]);
}

/** The entries for strings and for integers. */
export function entriesFor(values: Readonly<Record<string, string | number>>): Entry[] {
  return Object.entries(values).map(([name, value]) => [
    name,
    typeof value === 'string' ? sizedValue('S', Buffer.from(value)) : integerValue(value),
  ]);
}

function integerValue(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return Buffer.concat(Math.abs(value) < 2 ** 31 ? [Buffer.from('I'), bytes.subarray(4)] : [Buffer.from('l'), bytes]);
}

/** @param bytes The entries, without the length before them. */
export function tableOf(bytes: Buffer, depth = 0): Table {
  return Object.fromEntries(readAll(bytes, (reader) => [reader.shortString(), nextValue(reader, depth)]));
}

/** By type letter. */
const VALUES: Readonly<Record<string, (reader: FieldReader, depth: number) => unknown>> = {
  t: (reader) => reader.integer(1) !== 0,
  b: (reader) => reader.take(1).readInt8(),
  B: (reader) => reader.integer(1),
  s: (reader) => reader.take(2).readInt16BE(),
  u: (reader) => reader.integer(2),
  I: (reader) => reader.take(4).readInt32BE(),
  i: (reader) => reader.integer(4),
  l: (reader) => Number(reader.take(8).readBigInt64BE()),
  f: (reader) => reader.take(4).readFloatBE(),
  d: (reader) => reader.take(8).readDoubleBE(),
  D(reader) {
    const scale = reader.integer(1);
    return reader.integer(4) / 10 ** scale;
  },
  S: (reader) => reader.longBytes().toString(),
  F: (reader, depth) => tableOf(reader.longBytes(), depth + 1),
  A: (reader, depth) => readAll(reader.longBytes(), (items) => nextValue(items, depth + 1)),
  V: () => null,
};
/** These types are read like another. */
const ALIASES: Readonly<Record<string, string>> = { L: 'l', T: 'l', x: 'S' };

function nextValue(reader: FieldReader, depth: number): unknown {
  if (depth > DEPTH_MAX) throw new AmqpError(`A table is nested more than ${DEPTH_MAX} levels deep`);
  const type = reader.take(1).toString('latin1');
  const read = VALUES[ALIASES[type] ?? type];
  if (read === undefined) throw new AmqpError(`A table has a field of the unknown type ${JSON.stringify(type)}`);
  return read(reader, depth);
}

function readAll<T>(bytes: Buffer, next: (reader: FieldReader) => T): T[] {
  const reader = new FieldReader(bytes);
  const items: T[] = [];
  while (!reader.isAtEnd) items.push(next(reader));
  return items;
}
