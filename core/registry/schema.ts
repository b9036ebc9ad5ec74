/** Parses a schema of any type, and checks its compatibility with another. */
import type { Type } from 'avsc';
import { avroProblems } from './avro/compatibility.ts';
import { compileAvro } from './avro/compile.ts';
import { inlineAvro, namedTypes } from './avro/inline.ts';
import { jsonProblems } from './json/compatibility.ts';
import type { JsonDocument } from './json/references.ts';
import { canonicalJson, isJsonObject, minifyJson } from './json-values.ts';
import { protobufProblems } from './protobuf/compatibility.ts';
import { describeFile } from './protobuf/describe.ts';
import { decodeDescriptor, type FileDescriptor, type MessageDescriptor } from './protobuf/descriptor.ts';
import { type ProtoFile, parseProto } from './protobuf/parse.ts';
import { printProto } from './protobuf/print.ts';
import { RegistryError } from './registry-error.ts';
import { WorkBudget } from './work-budget.ts';

export const SCHEMA_TYPES = ['AVRO', 'JSON', 'PROTOBUF'] as const;
export type SchemaType = (typeof SCHEMA_TYPES)[number];

export type ParsedSchema = {
  /** What the registry returns: JSON without white space, or a `.proto` file. */
  readonly text: string;
  /** Equal for two spellings of the same schema. */
  readonly identity: string;
} & (
  | { readonly type: 'AVRO'; readonly avro: Type; readonly inlined: unknown }
  | { readonly type: 'JSON'; readonly document: JsonDocument }
  | {
      readonly type: 'PROTOBUF';
      readonly file: ProtoFile;
      readonly descriptor: FileDescriptor;
      /** The base64 descriptor, if the schema was given as one. */
      readonly serialized: string | undefined;
    }
);

/** Whether a schema is a Protobuf descriptor in base64. Every `.proto` file has a space or a semicolon. */
export function isSerialized(schema: string): boolean {
  return /^[A-Za-z0-9+/]+={0,2}$/.test(schema);
}

/**
 * @param references The text of every schema that this one refers to, directly or not, by reference name.
 * @throws RegistryError if the schema is invalid or too complex.
 */
export function parseSchema(
  type: SchemaType,
  text: string,
  references: ReadonlyMap<string, string>,
  budget: WorkBudget = WorkBudget.forParsing(),
): ParsedSchema {
  try {
    if (text.trim() === '') throw new Error('it is empty');
    if (type === 'PROTOBUF') return parseProtobuf(text, references, budget);
    const json = parseJson(text, budget);
    const others = new Map([...references].map(([name, each]) => [name, parseJson(each, budget)]));
    if (type === 'JSON') {
      if (!isJsonObject(json) && typeof json !== 'boolean') throw new Error('expected an object or a boolean');
      return { type, text: minifyJson(text), identity: canonicalJson(json), document: { json, references: others } };
    }
    const definitions = namedTypes([...others.values()], budget);
    const inlined = inlineAvro(json, (name) => definitions.get(name), budget);
    return { type, text: minifyJson(text), identity: canonicalJson(inlined), avro: compileAvro(inlined), inlined };
  } catch (error) {
    if (error instanceof RegistryError) throw error;
    throw new RegistryError('invalidSchema', `Invalid schema of type ${type}: ${(error as Error).message}`);
  }
}

/** Why `reader` cannot read data that was written with `writer`. Empty if it can. */
export function readProblems(
  reader: ParsedSchema,
  writer: ParsedSchema,
  budget: WorkBudget = WorkBudget.forComparing(),
): string[] {
  if (reader.type === 'AVRO' && writer.type === 'AVRO') return avroProblems(reader.avro, writer.avro, budget);
  if (reader.type === 'JSON' && writer.type === 'JSON') return jsonProblems(reader.document, writer.document, budget);
  if (reader.type === 'PROTOBUF' && writer.type === 'PROTOBUF')
    return protobufProblems(reader.file, writer.file, budget);
  return [`${writer.type} cannot be read as ${reader.type}`];
}

function parseJson(text: string, budget: WorkBudget): unknown {
  budget.spend(0, text.length);
  const json: unknown = JSON.parse(text);
  for (let [level, depth] = [[json], 0]; level.length > 0; depth++) {
    budget.checkDepth(depth);
    budget.spend(3 * level.length);
    level = level.flatMap((each) => (typeof each === 'object' && each !== null ? Object.values(each) : []));
  }
  return json;
}

function parseProtobuf(source: string, references: ReadonlyMap<string, string>, budget: WorkBudget): ParsedSchema {
  const readImport = (name: string): string | undefined => references.get(name);
  const serialized = isSerialized(source) ? source : undefined;
  budget.spend(serialized?.length ?? 0);
  let given = serialized === undefined ? undefined : decodeDescriptor(serialized);
  // Java clients print the entry message of a map, which compilers reject. Printing it again restores `map<K, V>`.
  if (/\boption\s+map_entry\b/.test(source)) given = describeFile(parseProto(source, readImport, budget));
  const text = given === undefined ? source : printProto(given, budget);
  const file = parseProto(text, readImport, budget);
  const described = describeFile(file);
  const identity = canonicalJson({
    ...described,
    dependency: [...described.dependency].sort(),
    publicDependency: file.publicImports,
    messageType: described.messageType.map(withSortedFields),
  });
  return { type: 'PROTOBUF', text, identity, file, descriptor: given ?? described, serialized };
}

/** Clients print the fields of a message in different orders. */
function withSortedFields(message: MessageDescriptor): MessageDescriptor {
  const field = [...message.field].sort((a, b) => a.number - b.number);
  return { ...message, field, nestedType: message.nestedType.map(withSortedFields) };
}
