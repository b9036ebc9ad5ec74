/** Reads the data types of AMQP 0-9-1. Field tables use the type letters of RabbitMQ's errata to the specification. */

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
}

/** @param bytes The entries, without the length before them. */
export function tableOf(bytes: Buffer, depth = 0): Table {
  const reader = new FieldReader(bytes);
  const entries: [string, unknown][] = [];
  while (!reader.isAtEnd) entries.push([reader.shortString(), nextValue(reader, depth)]);
  return Object.fromEntries(entries);
}

function nextValue(reader: FieldReader, depth: number): unknown {
  if (depth > DEPTH_MAX) throw new AmqpError(`A table is nested more than ${DEPTH_MAX} levels deep`);
  const type = reader.take(1).toString('latin1');
  switch (type) {
    case 't':
      return reader.integer(1) !== 0;
    case 'b':
      return reader.take(1).readInt8();
    case 'B':
      return reader.integer(1);
    case 's':
      return reader.take(2).readInt16BE();
    case 'u':
      return reader.integer(2);
    case 'I':
      return reader.take(4).readInt32BE();
    case 'i':
      return reader.integer(4);
    case 'l':
    case 'L':
    case 'T':
      return Number(reader.take(8).readBigInt64BE());
    case 'f':
      return reader.take(4).readFloatBE();
    case 'd':
      return reader.take(8).readDoubleBE();
    case 'D': {
      const scale = reader.integer(1);
      return reader.integer(4) / 10 ** scale;
    }
    case 'S':
    case 'x':
      return reader.longBytes().toString();
    case 'F':
      return tableOf(reader.longBytes(), depth + 1);
    case 'A': {
      const items = new FieldReader(reader.longBytes());
      const values: unknown[] = [];
      while (!items.isAtEnd) values.push(nextValue(items, depth + 1));
      return values;
    }
    case 'V':
      return null;
    default:
      throw new AmqpError(`A table has a field of the unknown type ${JSON.stringify(type)}`);
  }
}
