/** Decodes a block of the Native format into text. An unknown type throws, because its size is unknown too. */
import { checkedSize } from '../../protocols/protocol.ts';
import { isPrintable, textOfBytes, uuidOf } from '../../protocols/text.ts';
import type { Input } from './bytes.ts';

export interface Block {
  readonly rows: number;
  /** The block without columns ends a stream. */
  readonly columns: readonly { readonly name: string; readonly type: string; readonly values: readonly string[] }[];
}

interface Layout {
  /** Each column says whether it is sparse. */
  readonly hasKinds?: boolean;
  readonly encoding?: BufferEncoding | undefined;
}

type ReadValues = (count: number) => string[];

/** The types whose values are not shown, with their sizes in bytes. */
const UNSHOWN: readonly (readonly [RegExp, number])[] = [
  [/^(Nothing|Enum8)$/, 1],
  [/^(Date|Enum16|BFloat16)$/, 2],
  [/^(Date32|DateTime|DateTime32|Time|IPv4)$/, 4],
  [/^(DateTime64|Time64|Interval\w+)$/, 8],
  [/^(IPv6|Point)$/, 16],
];
const SYNONYMS = new Map([
  ['Bool', 'UInt8'],
  ['Ring', 'Array(Point)'],
  ['LineString', 'Array(Point)'],
  ['Polygon', 'Array(Ring)'],
  ['MultiLineString', 'Array(Ring)'],
  ['MultiPolygon', 'Array(Polygon)'],
]);
const JSON_AS_STRING = 1;
const SPARSE = 1;
/** Marks the last gap of a sparse column. */
const LAST_GAP = 2 ** 62;

export function readBlock(input: Input, { hasKinds, encoding }: Layout = {}): Block {
  const [count, rows] = [input.varint(), input.varint()];
  checkedSize(count * rows);
  const columns = input.list(count, () => {
    const [name, type] = [input.string(), input.string()];
    const isSparse = hasKinds && input.byte() !== 0;
    if (isSparse && (input.byte() !== SPARSE || /^(Tuple|Point)/.test(type)))
      throw new RangeError(`Unknown serialization of ${type}`);
    if (rows === 0) return { name, type, values: [] };
    const read = readerOf(type, input, encoding);
    return { name, type, values: isSparse ? readSparse(input, rows, read) : read(rows) };
  });
  return { rows, columns };
}

/** One value per line, in the order of the rows. */
export function textOfBlock({ rows, columns }: Block): string {
  if (columns.length === 0) return '';
  return Array.from({ length: rows }, (_, row) => columns.map(({ values }) => values[row]).join('\n')).join('\n');
}

/** Consumes the prefix of a column, which precedes the values of all its nested columns. */
function readerOf(type: string, input: Input, encoding?: BufferEncoding): ReadValues {
  const [, name = '', list = ''] = /^(\w+)(?:\((.*)\))?$/s.exec(SYNONYMS.get(type) ?? type) ?? [];
  const nested = (inner: string): ReadValues => readerOf(inner, input, encoding);
  switch (name) {
    case 'String':
      return (count) => input.list(count, () => input.string(encoding));
    case 'JSON':
      if (input.uint64() !== JSON_AS_STRING) throw new RangeError('Unknown serialization of JSON');
      return nested('String');
    case 'SimpleAggregateFunction':
      return nested(argumentsOf(list)[1]!);
    case 'Map':
    case 'Nested':
      return nested(`Array(Tuple(${list}))`);
    case 'Nullable': {
      const read = nested(list);
      return (count) => {
        const nulls = input.take(count);
        return read(count).map((value, at) => (nulls[at] ? 'NULL' : value));
      };
    }
    case 'Array': {
      const read = nested(list);
      return (count) => {
        const ends = input.list(count, () => input.uint64());
        if (ends.some((end, at) => end < (ends[at - 1] ?? 0))) throw new RangeError('Invalid array offsets');
        const values = read(ends.at(-1) ?? 0);
        return ends.map((end, at) => `[${values.slice(ends[at - 1] ?? 0, end).join(', ')}]`);
      };
    }
    case 'Tuple': {
      const readers = argumentsOf(list).map((each) => nested(each.replace(/^(\w+|`[^`]*`|"[^"]*")\s+/, '')));
      return (count) => {
        const elements = readers.map((read) => read(count));
        return input.list(count, (at) => `(${elements.map((each) => each[at]).join(', ')})`);
      };
    }
    case 'LowCardinality': {
      input.skip('uint64');
      const read = nested(list.replace(/^Nullable\((.*)\)$/s, '$1'));
      return (count) => (count === 0 ? [] : readDictionary(input, count, read));
    }
    default: {
      const [size, show] = scalarOf(name, argumentsOf(list).map(Number));
      return (count) => input.list(count, () => show(input.take(size)));
    }
  }
}

function scalarOf(name: string, numbers: readonly number[]): [size: number, show: (bytes: Buffer) => string] {
  const bits = Number(/(?<=\D)(8|16|32|64|128|256)$/.exec(name)?.[0]);
  if (/^U?Int\d+$/.test(name)) return [bits / 8, (bytes) => String(integerOf(bytes, name.startsWith('I')))];
  if (name === 'Float32') return [4, (bytes) => String(Number(bytes.readFloatLE().toPrecision(7)))];
  if (name === 'Float64') return [8, (bytes) => String(bytes.readDoubleLE())];
  if (name === 'UUID') return [16, (bytes) => uuidOf(Buffer.from(bytes).swap64())];
  if (name === 'FixedString') return [checkedSize(numbers[0]!, 1), (bytes) => textOfBytes(unpadded(bytes))];
  if (name.startsWith('Decimal')) {
    const [precision = 0, scale = 0] = bits ? [0, ...numbers] : numbers;
    const size = bits / 8 || 4 * 2 ** [9, 18, 38].filter((digits) => precision > digits).length;
    return [size, (bytes) => String(scale ? Number(integerOf(bytes, true)) / 10 ** scale : integerOf(bytes, true))];
  }
  const size = UNSHOWN.find(([names]) => names.test(name))?.[1];
  if (size === undefined) throw new RangeError(`Unknown type ${name}`);
  return [size, () => '?'];
}

function integerOf(bytes: Buffer, isSigned: boolean): bigint {
  const value = BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);
  return isSigned ? BigInt.asIntN(8 * bytes.length, value) : value;
}

/** A FixedString pads text with zero bytes. Those at the end of binary data are a part of it. */
export function unpadded(bytes: Buffer): Buffer {
  const text = bytes.subarray(0, bytes.findLastIndex(Boolean) + 1);
  return isPrintable(text) ? text : bytes;
}

function readDictionary(input: Input, count: number, read: ReadValues): string[] {
  const indexBytes = 2 ** (input.uint64() % 256);
  const keys = read(input.uint64());
  if (input.uint64() !== count) throw new RangeError('Invalid dictionary');
  const values = input.list(count, () => keys[input.take(indexBytes).readUIntLE(0, Math.min(indexBytes, 6))]!);
  checkedSize(values.reduce((sum, { length }) => sum + length, 0));
  return values;
}

/** The number of default values before each other value, and then those values. */
function readSparse(input: Input, rows: number, read: ReadValues): string[] {
  const positions: number[] = [];
  for (let gap = input.varint(); gap < LAST_GAP; gap = input.varint())
    positions.push((positions.at(-1) ?? -1) + gap + 1);
  const values = new Map(read(positions.length).map((value, at) => [positions[at], value]));
  return input.list(rows, (row) => values.get(row) ?? '');
}

/** Splits at the commas outside of parentheses and quotes. */
export function argumentsOf(list: string): string[] {
  const parts = [''];
  let depth = 0;
  for (const [token] of list.matchAll(/'(?:[^'\\]|\\.)*'|`[^`]*`|./gs)) {
    depth += Number(token === '(') - Number(token === ')');
    if (depth < 0) break;
    if (token === ',' && depth === 0) parts.push('');
    else parts[parts.length - 1] += token;
  }
  return parts.map((each) => each.trim());
}
