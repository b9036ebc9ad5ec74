/** Loads a `.proto` file. Its imports are found without include paths: under each ancestor directory, then nearby. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, normalize, sep } from 'node:path';
import { BUILT_IN } from '@mqlab/core/registry/protobuf/built-in.ts';
import { describeFile } from '@mqlab/core/registry/protobuf/describe.ts';
import { indexesOf } from '@mqlab/core/registry/protobuf/descriptor.ts';
import { isMessage, type ProtoFile, parseProto } from '@mqlab/core/registry/protobuf/parse.ts';
import { printProto } from '@mqlab/core/registry/protobuf/print.ts';
import type { Registry } from '@mqlab/core/registry/registry.ts';
import { RegistryError } from '@mqlab/core/registry/registry-error.ts';
import type { Reference, SchemaInput } from '@mqlab/core/registry/store.ts';
import type { Type } from 'protobufjs';
import { ancestorsOf } from '../ancestors.ts';
import type { MessageSchema } from './message-schema.ts';
import { sampleProtobuf } from './protobuf-sample.ts';
import { decodeProtobuf, encodeProtobuf } from './protobuf-values.ts';
import { filesNear, readSchemaFile, selectType } from './schema-files.ts';
import { indexBytes } from './wire-format.ts';

export function loadProtobuf(path: string, typeName: string | undefined, cwd: string): MessageSchema {
  const texts = new Map<string, string>();
  const readImport = importReader(path, cwd, texts);
  const file = parseProto(readSchemaFile(path), readImport);
  const all = messagesIn(file.types);
  const name = selectType(all.map(nameOf), typeName, likelyRoots(file, path).map(nameOf));
  const type = all.find((each) => nameOf(each) === name)!;

  /** The printed descriptor has no custom options, so a client needs none of the files that define them. */
  function prepare(registry: Registry, each: ProtoFile, done: Map<string, Reference | null>): SchemaInput {
    const references = each.imports
      .filter((subject) => texts.has(subject))
      .map((subject) => {
        if (done.get(subject) === null) throw new RegistryError('invalidSchema', `${subject} imports itself.`);
        if (done.has(subject)) return done.get(subject)!;
        done.set(subject, null);
        const input = prepare(registry, parseProto(texts.get(subject)!, readImport), done);
        // Two schemas of a check can import different files of the same name.
        const { version } = registry.register(subject, input, 'NONE');
        return done.set(subject, { name: subject, subject, version }).get(subject)!;
      });
    return { schemaType: 'PROTOBUF', schema: printProto(describeFile(each)), references };
  }

  return {
    name,
    prefix: indexBytes(indexesOf(describeFile(file), name)),
    encode: (value) => encodeProtobuf(type, value),
    decode: (bytes) => decodeProtobuf(type, bytes),
    sample: () => sampleProtobuf(type),
    prepare: (registry) => prepare(registry, file, new Map()),
  };
}

/** Records the text of each import that it finds in `texts`. */
function importReader(path: string, cwd: string, texts: Map<string, string>): (name: string) => string | undefined {
  let nearby: string[] | undefined;
  return (name) => {
    if (texts.has(name) || BUILT_IN.has(name) || name.startsWith('google/protobuf/')) return texts.get(name);
    const underAncestor = ancestorsOf(dirname(path)).map((directory) => join(directory, name));
    // Go projects import their own files by a module path, which is not on disk.
    const sibling = join(dirname(path), basename(name));
    const found =
      underAncestor.find(existsSync) ??
      (nearby ??= filesNear(path, cwd, '.proto')).find((each) => each.endsWith(sep + normalize(name))) ??
      (sibling !== path && existsSync(sibling) ? sibling : undefined);
    if (found !== undefined) texts.set(name, readSchemaFile(found));
    return texts.get(name);
  };
}

const nameOf = (type: Type): string => type.fullName.slice(1);

function messagesIn(objects: readonly unknown[]): Type[] {
  return objects.filter(isMessage).flatMap((type) => [type, ...messagesIn(type.nestedArray)]);
}

/** The top-level messages that no other message contains. If one of them is named like the file, only that one. */
function likelyRoots(file: ProtoFile, path: string): Type[] {
  const contained = new Set(
    messagesIn(file.types).flatMap((type) =>
      type.fieldsArray.map(({ resolvedType }) => resolvedType).filter((each) => each !== type),
    ),
  );
  const roots = file.types.filter(isMessage).filter((type) => !contained.has(type));
  const stem = basename(path, '.proto').replace(/[_-]/g, '').toLowerCase();
  const named = roots.filter(({ name }) => name.toLowerCase() === stem);
  return named.length > 0 ? named : roots;
}
