/** Turns the key or value of any record into text in which ids can be found. */
import type { Registry } from '@mqlab/core/registry/registry.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { Cursor } from '../protocols/cursor.ts';
import { jsonText } from './json.ts';
import { loadSchema } from './load-schema.ts';
import { isText, protobufFields, schemalessText } from './schemaless.ts';
import { splitFrame, splitIndexes } from './wire-format.ts';

interface DecoderOptions {
  readonly cwd: string;
  /** For records in Confluent's wire format, including those whose schemas are registered later. */
  readonly registry?: Registry;
  /** `FILE[:TYPE]` of each schema that records without a schema id may have. */
  readonly schemas?: readonly string[];
}

/**
 * Returns a decoder that never throws. It gives JSON for a record with a known schema, and for other Protobuf records.
 * Binary integers and UUIDs become text, and anything else is read as UTF-8.
 *
 * @throws CheckSetupError if a schema cannot be loaded.
 */
export async function recordDecoder({
  cwd,
  registry,
  schemas = [],
}: DecoderOptions): Promise<(bytes: Buffer) => string> {
  const known = await Promise.all(schemas.map((each) => loadSchema('--schema', each, cwd)));
  const registered = registry === undefined ? undefined : await import('./registered.ts');

  function decodeFramed(bytes: Buffer): string | undefined {
    const frame = splitFrame(bytes);
    if (frame === undefined) return undefined;
    // Apicurio's serdes 2.x write a schema id of 8 bytes.
    const isWide = frame.schemaId === 0 && frame.body.length > 4;
    const [schemaId, body] = isWide ? [frame.body.readInt32BE(), frame.body.subarray(4)] : [frame.schemaId, frame.body];
    const parsed = registry?.schemaById(schemaId)?.parsed;
    const text = parsed && readingOf(() => registered!.decodeRegistered(parsed, body));
    if (text !== undefined && bytes.length !== 8) return text;
    // A 64-bit integer or a UUID can start with a zero byte too.
    if (bytes.length === 8 || bytes.length === 16) return joined(schemalessText(bytes), text ?? decodeBody(body));
    return decodeBody(body);
  }

  function decodeUnframed(bytes: Buffer): string {
    const plain = schemalessText(bytes);
    if (/^[[{]/.test(plain) && isText(bytes)) return plain;
    // Neither format describes itself, so bytes can fit a schema by chance. Each reading is kept.
    const readings = known.map((schema) => readingOf(() => schema.decode(bytes))).filter((each) => each !== undefined);
    const isAmbiguous = readings.length === 0 || isText(bytes) || [4, 8, 16].includes(bytes.length);
    return joined(...readings, isAmbiguous ? plain : undefined);
  }

  return (bytes) => (bytes.length === 0 ? '' : (decodeFramed(bytes) ?? decodeUnframed(bytes)));
}

/** The body of a frame whose schema is unknown. Protobuf fields follow the message indexes, or Apicurio's type name. */
function decodeBody(body: Buffer): string | undefined {
  if (body.length < 4) return undefined;
  if (isText(body) && /^[[{]/.test(body.toString())) return body.toString();
  const afterTypeName = (): Buffer => {
    const reader = new Cursor(body);
    reader.take(Number(reader.varint()));
    return reader.rest();
  };
  const fields = [() => splitIndexes(body).payload, afterTypeName].map((payload) =>
    readingOf(() => (payload().length === 0 ? undefined : protobufFields(payload()))),
  );
  return joined(...fields, body.toString());
}

/** The JSON of a reading, or undefined if there is none. A string has no quotes. */
function readingOf(read: () => unknown): string | undefined {
  return attempt(() => {
    const value = read();
    return value === undefined || typeof value === 'string' ? value : jsonText(value);
  });
}

function joined(...readings: (string | undefined)[]): string {
  return [...new Set(readings.filter((each) => each !== undefined))].join(' ');
}
