import { UsageError } from '../../support/usage-error.ts';
import { visible } from '../../support/visible.ts';

/** Converts keys, values and headers to text. Deserializers have the class names of Kafka's. */
export type TextOf = (bytes: Buffer) => Buffer | string;

function fixed(name: string, length: number, read: (bytes: Buffer) => string): TextOf {
  return (bytes) => {
    if (bytes.length === length) return read(bytes);
    throw new Error(`${name}: expected ${length} bytes, got ${bytes.length}`);
  };
}

const asIs: TextOf = (bytes) => bytes;

const DESERIALIZERS: Readonly<Record<string, TextOf>> = {
  StringDeserializer: asIs,
  ByteArrayDeserializer: asIs,
  BytesDeserializer: asIs,
  ByteBufferDeserializer: asIs,
  LongDeserializer: fixed('LongDeserializer', 8, (bytes) => String(bytes.readBigInt64BE())),
  IntegerDeserializer: fixed('IntegerDeserializer', 4, (bytes) => String(bytes.readInt32BE())),
  ShortDeserializer: fixed('ShortDeserializer', 2, (bytes) => String(bytes.readInt16BE())),
  DoubleDeserializer: fixed('DoubleDeserializer', 8, (bytes) => javaNumber(bytes.readDoubleBE())),
  FloatDeserializer: fixed('FloatDeserializer', 4, (bytes) => javaNumber(shortestFloat(bytes.readFloatBE()))),
  BooleanDeserializer: fixed('BooleanDeserializer', 1, (bytes) => String(bytes[0] !== 0)),
  UUIDDeserializer: asIs,
  VoidDeserializer: fixed('VoidDeserializer', 0, () => ''),
};

/**
 * Looks up one of Kafka's classes by its simple name, so that the packages of all Kafka versions work. Throws
 * UsageError for any other class.
 */
export function builtInClass<T>(flag: string, name: string, classes: Readonly<Record<string, T>>): T {
  const simple = name.trim().split(/[.$]/).at(-1)!;
  if (Object.hasOwn(classes, simple)) return classes[simple]!;
  const names = Object.keys(classes);
  throw new UsageError(`${flag} ${name}: expected ${names.length > 1 ? 'one of ' : ''}${names.join(', ')}`);
}

/** Accepts `org.apache.kafka.common.serialization.LongDeserializer` or the simple class name. */
export function deserializerOf(flag: string, name: string): TextOf {
  return builtInClass(flag, name, DESERIALIZERS);
}

const DECODERS: Readonly<Record<string, TextOf>> = {
  StringDecoder: asIs,
  DefaultDecoder: asIs,
  LongDecoder: DESERIALIZERS.LongDeserializer!,
  IntegerDecoder: DESERIALIZERS.IntegerDeserializer!,
};

/** Accepts `org.apache.kafka.tools.api.LongDecoder`, `kafka.serializer.StringDecoder` or the simple class name. */
export function decoderOf(flag: string, name: string): TextOf {
  return builtInClass(flag, name, DECODERS);
}

/** As Java prints it: 5.0, 1.0E10. */
function javaNumber(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const size = Math.abs(value);
  const withPoint = (text: string): string => (text.includes('.') ? text : `${text}.0`);
  if (size >= 1e-3 && size < 1e7) return withPoint(String(value));
  const [digits, exponent] = value.toExponential().split('e');
  return `${withPoint(digits!)}E${Number(exponent)}`;
}

/** Returns the shortest decimal that rounds to the same 32-bit float. */
function shortestFloat(value: number): number {
  for (let digits = 1; digits < 9; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return short;
  }
  return value;
}

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns null if the bytes are not valid UTF-8. */
export function utf8Of(bytes: Uint8Array): string | null {
  try {
    return UTF8.decode(bytes);
  } catch {
    return null;
  }
}

/** Matches valid UTF-8 sequences of two to four bytes in a Latin-1 string. */
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xed[\x80-\x9f][\x80-\xbf]|\xf0[\x90-\xbf][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|\xf4[\x80-\x8f][\x80-\xbf]{2}|[\x80-\xff]/g;

/** Formats bytes for a terminal: valid UTF-8 as text, other bytes as `\xff`. */
export function visibleBytes(bytes: Buffer): string {
  const text = utf8Of(bytes);
  if (text !== null) return visible(text);
  return visible(
    bytes
      .toString('latin1')
      .replace(SEQUENCE, (found) =>
        found.length === 1 ? `\\x${found.charCodeAt(0).toString(16)}` : Buffer.from(found, 'latin1').toString('utf8'),
      ),
  );
}
