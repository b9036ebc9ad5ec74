/**
 * The message formats of a check.
 *
 * Messages are JSON text until they are sent, and records become text again before ids are looked for. avsc and
 * protobufjs are loaded only with a schema or a registry.
 */
import type { Registry } from '@mqlab/core/registry/registry.ts';
import { RegistryError } from '@mqlab/core/registry/registry-error.ts';
import { CheckSetupError } from '../result.ts';
import { commandEncoder } from './encode-command.ts';
import { FieldError, parseJson, UUID } from './json.ts';
import { isSchemaFile, loadSchema } from './load-schema.ts';
import type { MessageSchema } from './message-schema.ts';
import { uuidBytes } from './schemaless.ts';
import { templateText } from './template.ts';
import { frameHeader } from './wire-format.ts';

export interface FormatOptions {
  readonly cwd: string;
  /** `FILE[:TYPE]`, an `.avsc` or `.proto` file. */
  readonly schema?: string;
  /** `string` (the default), `long`, `int`, `uuid` (16 bytes) or `FILE[:TYPE]`. */
  readonly keyFormat?: string;
  /** A shell command that reads a message on stdin and writes its bytes to stdout. */
  readonly encode?: string;
  /** Selects Confluent's wire format for keys and values that have a schema. */
  readonly registry?: Registry;
  /** Registers the schemas for this topic at once, for a service that looks them up when it starts. */
  readonly topic?: string;
}

/** Every method throws CheckSetupError for a message or schema that it cannot use. */
export interface Formats {
  /** Without a schema or a command, the text as UTF-8. */
  encodeValue(topic: string, jsonText: string): Promise<Buffer>;
  encodeKey(topic: string, text: string): Promise<Buffer>;
  /** A template that fills in the schema, with one `{id}`, `{uuid}` or bare `{n}`. Undefined without a schema. */
  defaultMessage(): string | undefined;
  /** The same for the key format. Undefined for string keys. */
  defaultKey(): string | undefined;
}

interface Format {
  encode(topic: string, text: string): Buffer | Promise<Buffer>;
  template?(): string;
}

const TEXT: Format = { encode: (_, text) => Buffer.from(text) };

/** @throws CheckSetupError if an option is invalid, or a schema cannot be loaded. */
export async function openFormats(options: FormatOptions): Promise<Formats> {
  const value = await valueFormat(options);
  const key = await keyFormat(options);
  return {
    encodeValue: async (topic, text) => value.encode(topic, text),
    encodeKey: async (topic, text) => key.encode(topic, text),
    defaultMessage: () => value.template?.(),
    defaultKey: () => key.template?.(),
  };
}

async function valueFormat(options: FormatOptions): Promise<Format> {
  const { schema, encode, cwd } = options;
  if (encode === undefined) {
    return schema === undefined ? TEXT : schemaFormat(await loadSchema('--schema', schema, cwd), 'value', options);
  }
  if (schema !== undefined) throw new CheckSetupError('--schema and --encode cannot be used together');
  const run = commandEncoder(encode, cwd);
  return { encode: (_, text) => run(text) };
}

async function keyFormat(options: FormatOptions): Promise<Format> {
  const { keyFormat: name = 'string', cwd } = options;
  if (name === 'string') return TEXT;
  if (name === 'long' || name === 'int') return { encode: (_, text) => integerKey(name, text), template: () => '{n}' };
  if (name === 'uuid') return { encode: (_, text) => uuidKey(text), template: () => '{uuid}' };
  if (isSchemaFile(name)) return schemaFormat(await loadSchema('--key-format', name, cwd), 'key', options);
  throw new CheckSetupError(`--key-format ${name}: expected string, long, int, uuid, or an .avsc or .proto file`);
}

/** Big-endian, as Kafka's LongSerializer and IntegerSerializer write it. */
function integerKey(format: 'long' | 'int', text: string): Buffer {
  const bytes = format === 'long' ? 8 : 4;
  if (!/^-?\d+$/.test(text) || BigInt.asIntN(bytes * 8, BigInt(text)) !== BigInt(text)) {
    throw new CheckSetupError(`--key-format ${format}: the key "${text}" is not a ${bytes * 8}-bit integer`);
  }
  const key = Buffer.alloc(8);
  key.writeBigInt64BE(BigInt(text));
  return key.subarray(8 - bytes);
}

function uuidKey(text: string): Buffer {
  if (!UUID.test(text)) throw new CheckSetupError(`--key-format uuid: the key "${text}" is not a UUID`);
  return uuidBytes(text);
}

function schemaFormat(schema: MessageSchema, part: 'key' | 'value', { registry, topic }: FormatOptions): Format {
  const [noun, option] = part === 'key' ? ['key', '--key'] : ['message', '--message'];
  const headers = new Map<string, Buffer>();
  const headerFor = (name: string): Buffer => {
    if (registry === undefined) return Buffer.alloc(0);
    if (!headers.has(name)) {
      headers.set(name, Buffer.concat([frameHeader(register(registry, schema, name, part)), schema.prefix]));
    }
    return headers.get(name)!;
  };
  if (topic !== undefined) headerFor(topic);
  return {
    encode(name, text) {
      try {
        return Buffer.concat([headerFor(name), encodeText(schema, text)]);
      } catch (error) {
        if (error instanceof CheckSetupError) throw error;
        throw new CheckSetupError(`The ${noun} does not fit the schema ${schema.name}: ${(error as Error).message}`);
      }
    },
    template() {
      let problem = 'it has no string or integer field for the id';
      try {
        const text = templateText(schema.sample(), schema.name.replace(/.*\./, ''));
        if (text !== undefined) return text;
      } catch (error) {
        problem = (error as Error).message;
      }
      throw new CheckSetupError(`Cannot create a ${noun} for ${schema.name}: ${problem}. Use ${option}.`);
    },
  };
}

/** Text that is not an object or array may also be a string without quotes, as the key `order-1` is. */
function encodeText(schema: MessageSchema, text: string): Buffer {
  try {
    return schema.encode(parseJson(text));
  } catch (error) {
    if (!/^\s*["[{]/.test(text)) return schema.encode(text);
    throw error instanceof FieldError || error instanceof RegistryError
      ? error
      : new Error(`it is not valid JSON. ${(error as Error).message}`);
  }
}

/** A topic with several record types gets a subject per type, as with Confluent's TopicRecordNameStrategy. */
function register(registry: Registry, schema: MessageSchema, topic: string, part: string): number {
  try {
    const input = schema.prepare(registry);
    try {
      return registry.register(`${topic}-${part}`, input).id;
    } catch (error) {
      if (!(error instanceof RegistryError) || error.kind !== 'incompatibleSchema') throw error;
      return registry.register(`${topic}-${schema.name}`, input).id;
    }
  } catch (error) {
    throw new CheckSetupError(`Cannot register the schema ${schema.name}: ${(error as Error).message}`);
  }
}
