/** Derives the JSON Schema of `mqlab.yaml`, and the rows of its key reference, from the schema of the options. */
import { type JsonSchema, toJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { KEYS_OF_FLAGS, keyGroups } from '../../check/service/setup/option-schema.ts';
import { checkCommand } from '../../cli/check.ts';
import { keyOf } from '../../cli/check-file.ts';

function propertiesOf(entries: v.ObjectEntries): [string, JsonSchema][] {
  const { properties } = toJsonSchema(v.strictObject(entries), {
    overrideAction: ({ valibotAction, jsonSchema }) =>
      'metadata' in valibotAction ? { ...jsonSchema, ...(valibotAction.metadata as JsonSchema) } : undefined,
  });
  return Object.entries(properties as Record<string, JsonSchema>);
}

export function jsonSchemaText(): string {
  const keys = Object.values(keyGroups('file')).flatMap(propertiesOf);
  // A key whose entries are all commented out is null.
  const properties = keys.map(([key, { description, ...type }]) => [
    key,
    { description, anyOf: [...(type.anyOf ?? [type]), { type: 'null' }] },
  ]);
  // As patterns, the other spellings are accepted but not suggested.
  const spellings = [...keys.map(([key]) => key).filter((key) => /[A-Z]/.test(key)), ...Object.keys(KEYS_OF_FLAGS)].map(
    (name) => [
      `^${name.replace(/[A-Z]/g, (letter) => `(${letter}|[-_]${letter.toLowerCase()})`)}$`,
      { $ref: `#/properties/${keyOf(name)}` },
    ],
  );
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: 'Generated. `mqlab check --print-schema` prints the current version.',
    title: 'mqlab.yaml',
    type: 'object',
    properties: Object.fromEntries(properties),
    patternProperties: { '^(x-|\\$schema$)': {}, ...Object.fromEntries(spellings) },
    additionalProperties: false,
  };
  const isRedundant = (key: string, value: unknown) =>
    key === 'propertyNames' || (key === 'required' && String(value) === '');
  return `${JSON.stringify(schema, (key, value) => (isRedundant(key, value) ? undefined : value), 2)}\n`;
}

/** By heading: the key, its type, its flag and its description. */
export function keyRows(): [string, string[][]][] {
  const flags = new Map(checkCommand().options.map((each) => [keyOf(each.attributeName()), `\`${each.long}\``]));
  const rowsOf = ([path, schema]: [string, JsonSchema]): string[][] => [
    [`\`${path}\``, typeOf(schema), flags.get(path) ?? '', schema.description!],
    ...keysWithin(path, schema).flatMap(rowsOf),
  ];
  return Object.entries(keyGroups('file')).map(([heading, entries]) => [
    heading,
    propertiesOf(entries).flatMap(rowsOf),
  ]);
}

function keysWithin(path: string, schema: unknown): [string, JsonSchema][] {
  if (typeof schema !== 'object') return [];
  const { anyOf = [], properties = {}, items, additionalProperties } = schema as JsonSchema;
  return [
    ...Object.entries(properties).map(([key, each]): [string, JsonSchema] => [`${path}.${key}`, each as JsonSchema]),
    ...anyOf.flatMap((each) => keysWithin(path, each)),
    ...keysWithin(`${path}[]`, items),
    ...keysWithin(`${path}.*`, additionalProperties),
  ];
}

function typeOf({ anyOf, enum: names, type = 'any' as never, minimum, maximum }: JsonSchema): string {
  if (anyOf !== undefined) return (anyOf as JsonSchema[]).map(typeOf).join(', ');
  if (names !== undefined) return names.map((name) => `\`${name}\``).join(', ');
  return { integer: `${minimum} to ${maximum}`, array: 'list', object: 'map' }[String(type)] ?? String(type);
}
