import type { ConsumerRecord } from '../../client/consumer/fetched-partition.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { DecoderName } from '../dump/decoders.ts';
import { flagProperty, unescaped } from '../kit/client-options.ts';
import { jsonLine } from '../kit/output.ts';
import { builtInClass, deserializerOf, type TextOf, utf8Of, visibleBytes } from '../values/record-text.ts';

/**
 * Record formatting for `mqlab consume`.
 *
 * Invariant: bytes are written unchanged, even if they are not text. They are escaped only on a terminal. In JSON, a
 * key or value that is not valid UTF-8 also appears as `keyBase64` or `valueBase64`.
 */
export const PROPERTIES = [
  'print.timestamp',
  'print.key',
  'print.offset',
  'print.delivery',
  'print.epoch',
  'print.partition',
  'print.headers',
  'print.value',
  'key.separator',
  'line.separator',
  'headers.separator',
  'null.literal',
  'key.deserializer',
  'value.deserializer',
  'headers.deserializer',
];

export type Format = (record: ConsumerRecord) => Buffer | string;

interface Deserializers {
  readonly key: TextOf | null;
  readonly value: TextOf | null;
  readonly headers: TextOf | null;
}

export function deserializersOf(
  given: Readonly<Record<string, string>>,
  flags: { readonly keyDeserializer?: string; readonly valueDeserializer?: string },
): Deserializers {
  const one = (flag: string, name: string | undefined, property: string): TextOf | null => {
    const other = given[property];
    if (name !== undefined && other !== undefined && name !== other)
      throw new UsageError(`${flag} ${name} conflicts with ${property}=${other}`);
    const chosen = name ?? other;
    return chosen === undefined ? null : deserializerOf(name === undefined ? property : flag, chosen);
  };
  return {
    key: one('--key-deserializer', flags.keyDeserializer, 'key.deserializer'),
    value: one('--value-deserializer', flags.valueDeserializer, 'value.deserializer'),
    headers: one('headers.deserializer', undefined, 'headers.deserializer'),
  };
}

export function asJson({ key, value, headers }: Deserializers): Format {
  const field = (name: string, bytes: Buffer | null, textOf: TextOf | null): Record<string, string | null> => {
    if (bytes === null) return { [name]: null };
    const converted = textOf === null ? bytes : textOf(bytes);
    if (typeof converted === 'string') return { [name]: converted };
    const text = utf8Of(converted);
    return text === null ? { [name]: bytes.toString(), [`${name}Base64`]: bytes.toString('base64') } : { [name]: text };
  };
  return (record) => {
    const { topic, partition, offset, timestamp } = record;
    const described = record.headers.map((each) => ({ key: each.key, ...field('value', each.value, headers) }));
    const [keyFields, valueFields] = [field('key', record.key, key), field('value', record.value, value)];
    const line = { topic, partition, offset, timestamp, ...keyFields, ...valueFields, headers: described };
    return `${jsonLine(line)}\n`;
  };
}

export function asLine(given: Record<string, string>, textOf: Deserializers, isTerminal: boolean): Format {
  const shows = (name: string, fallback = false) => flagProperty('--formatter-property', given, name, fallback);
  const bytesOf = (name: string, fallback: string) => Buffer.from(unescaped(given[name] ?? fallback));
  const separator = bytesOf('key.separator', '\t');
  const lineEnd = bytesOf('line.separator', '\n');
  const headersSeparator = bytesOf('headers.separator', ',');
  const nullLiteral = Buffer.from(given['null.literal'] ?? 'null');
  const shown = (bytes: Buffer | null, convert: TextOf | null): Buffer => {
    const converted = bytes === null ? nullLiteral : convert === null ? bytes : convert(bytes);
    if (typeof converted === 'string') return Buffer.from(converted);
    return isTerminal ? Buffer.from(visibleBytes(converted)) : converted;
  };
  const fields: ((record: ConsumerRecord) => Buffer)[] = [];
  const add = (name: string, text: (record: ConsumerRecord) => string): void => {
    if (shows(name)) fields.push((record) => Buffer.from(text(record)));
  };
  add('print.timestamp', (record) => `${record.timestampType}:${record.timestamp}`);
  add('print.partition', (record) => `Partition:${record.partition}`);
  add('print.offset', (record) => `Offset:${record.offset}`);
  // Only records of a share consumer have a delivery count.
  add('print.delivery', () => 'Delivery:NOT_PRESENT');
  add('print.epoch', ({ leaderEpoch }) => `Epoch:${leaderEpoch < 0 ? 'NOT_PRESENT' : leaderEpoch}`);
  if (shows('print.headers')) {
    fields.push(({ headers }) => {
      if (headers.length === 0) return Buffer.from('NO_HEADERS');
      const pairs = headers.map(({ key, value }) =>
        Buffer.concat([shown(Buffer.from(`${key}:`), null), shown(value, textOf.headers)]),
      );
      return joined(pairs, headersSeparator);
    });
  }
  if (shows('print.key')) fields.push((record) => shown(record.key, textOf.key));
  if (shows('print.value', true)) fields.push((record) => shown(record.value, textOf.value));
  return (record) =>
    Buffer.concat([
      joined(
        fields.map((field) => field(record)),
        separator,
      ),
      lineEnd,
    ]);
}

function joined(parts: readonly Buffer[], separator: Buffer): Buffer {
  if (parts.length === 1) return parts[0]!;
  return Buffer.concat(parts.flatMap((part, i) => (i === 0 ? [part] : [separator, part])));
}

interface Decoded {
  readonly decoder: DecoderName;
  /** The record types that are printed, from the start of the key. */
  readonly types: readonly number[];
}

/** Kafka's formatters. Those for the internal topics print JSON. */
const FORMATTERS: Readonly<Record<string, Decoded | 'default' | 'nothing'>> = {
  DefaultMessageFormatter: 'default',
  LoggingMessageFormatter: 'default',
  NoOpMessageFormatter: 'nothing',
  OffsetsMessageFormatter: { decoder: 'offsets', types: [0, 1] },
  GroupMetadataMessageFormatter: { decoder: 'offsets', types: [2] },
  ShareGroupMessageFormatter: { decoder: 'offsets', types: [10, 11, 12, 13, 14, 15] },
  TransactionLogMessageFormatter: { decoder: 'transaction-log', types: [0] },
  ShareGroupStateMessageFormatter: { decoder: 'share-group-state', types: [0, 1] },
};

/**
 * Looks up a formatter by class name, including old names such as `kafka.tools.NoOpMessageFormatter`. Returns null for
 * the default.
 */
export async function formatterOf(name: string): Promise<Format | null> {
  const formatter = builtInClass('--formatter', name, FORMATTERS);
  if (formatter === 'default') return null;
  if (formatter === 'nothing') return () => '';
  const { DECODERS } = await import('../dump/decoders.ts');
  const { plain } = await import('../dump/plain.ts');
  const decode = DECODERS[formatter.decoder];
  return ({ topic, partition, offset, key, value }) => {
    if (key === null || !formatter.types.includes(key.readInt16BE())) return '';
    return `${jsonLine({ topic, partition, offset, ...decode(key, value) }, plain)}\n`;
  };
}
