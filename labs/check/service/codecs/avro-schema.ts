/** Loads an `.avsc` or `.avpr` file. A type that it does not define is taken from the nearest `.avsc` file that does. */

import { extname } from 'node:path';
import { readUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { compileAvro } from '@mqlab/core/registry/avro/compile.ts';
import { inlineAvro, namedTypes } from '@mqlab/core/registry/avro/inline.ts';
import { isJsonObject, type JsonObject } from '@mqlab/core/registry/json-values.ts';
import { STEPS_MAX } from '@mqlab/core/registry/limits.ts';
import { WorkBudget } from '@mqlab/core/registry/work-budget.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { decodeAvro } from './avro-decode.ts';
import { encodeAvro } from './avro-encode.ts';
import { sampleAvro } from './avro-sample.ts';
import { jsonText, parseJson } from './json.ts';
import type { MessageSchema } from './message-schema.ts';
import { filesNear, readSchemaFile, selectType } from './schema-files.ts';

/** Both schemas and data files are named `.avro`. */
const CONTAINER_MAGIC = Buffer.from('Obj\x01');

export function loadAvro(path: string, typeName: string | undefined, cwd: string): MessageSchema {
  const json = readAvroFile(path);
  const own = namedTypes([json]);
  const extension = extname(path) === '.avro' ? '.avro' : '.avsc';
  const readOrSkip = (each: string): unknown => attempt(() => readAvroFile(each)) ?? null;
  let others: Map<string, JsonObject> | undefined;
  const definitions = (name: string): JsonObject | undefined =>
    own.get(name) ?? (others ??= namedTypes(filesNear(path, cwd, extension).map(readOrSkip))).get(name);

  // An array of definitions is a list of types, not a union.
  const isList = Array.isArray(json) && json.every((each) => isJsonObject(each) && 'name' in each);
  const root =
    isList || typeName !== undefined ? selectType([...own.keys()], typeName, outermostRecords(own, definitions)) : json;
  const inlined = inlineAvro(root, definitions);
  const type = compileAvro(inlined);
  return {
    name: type.name ?? type.typeName,
    prefix: Buffer.alloc(0),
    encode: (value) => encodeAvro(type, value),
    decode: (bytes) => decodeAvro(type, bytes),
    sample: () => sampleAvro(type),
    prepare: () => ({ schema: jsonText(inlined) }),
  };
}

/** Java's parser allows comments. A protocol gives its list of types. */
function readAvroFile(path: string): unknown {
  const comments = /("[^"\\]*(?:\\.[^"\\]*)*")|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g;
  if (readUserFile(path, 'schema').subarray(0, 4).equals(CONTAINER_MAGIC)) {
    throw new Error('it has data, not a schema. Extract the schema with: avro-tools getschema');
  }
  const json = parseJson(readSchemaFile(path).replace(comments, '$1'));
  if (!isJsonObject(json) || json.protocol === undefined) return json;
  return ((json.types ?? []) as JsonObject[]).map((type: JsonObject) => ({ namespace: json.namespace, ...type }));
}

/** The records that no other type of the file contains. */
function outermostRecords(
  own: ReadonlyMap<string, JsonObject>,
  definitions: (name: string) => JsonObject | undefined,
): string[] {
  const records = [...own].filter(([, { type }]) => type === 'record').map(([name]) => name);
  // Nothing is compiled here, so the steps are cheap.
  const budget = new WorkBudget('find its main type', 'Name the type: FILE:TYPE.', 25 * STEPS_MAX);
  const contained = new Set(
    records.flatMap((name) => [...namedTypes([inlineAvro(name, definitions, budget)]).keys()].slice(1)),
  );
  return records.filter((name) => !contained.has(name));
}
