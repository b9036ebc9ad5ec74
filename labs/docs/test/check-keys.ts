/** Derives the JSON Schema of `mqlab.yaml`, and the rows of its key reference, from the table of options. */
import { type Option, type Type, text } from '../../check/service/setup/option.ts';
import {
  descriptionOf,
  flagOf,
  GROUPS,
  OPTIONS,
  type OptionKey,
  optionOf,
} from '../../check/service/setup/option-table.ts';
import { keyOf } from '../../cli/check-file.ts';

interface JsonSchema {
  readonly description?: string;
  readonly type?: string;
  readonly anyOf?: readonly JsonSchema[];
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | false;
}

const STRING = { type: 'string' };
const WORD = { anyOf: [STRING, { type: 'number' }, { type: 'boolean' }] };

/** A file has no functions, and has further spellings. */
function schemaOf({ kind, item, fields, alternatives, names, range, spelling }: Type): JsonSchema {
  if (spelling === 'json')
    return { anyOf: [STRING, { type: 'object', additionalProperties: {} }, { type: 'array', items: {} }] };
  const inner = spelling && item === text ? WORD : item && schemaOf(item);
  if (kind === 'list') return { type: 'array', items: inner! };
  if (kind === 'map') {
    const map = { type: 'object', additionalProperties: inner! };
    return spelling ? { anyOf: [map, { type: 'array', items: STRING }, STRING] } : map;
  }
  if (fields)
    return { type: 'object', properties: Object.fromEntries(propertiesOf(fields)), additionalProperties: false };
  if (alternatives) {
    const anyOf = alternatives.filter((each) => each.kind !== 'function').map(schemaOf);
    return anyOf.length === 1 ? anyOf[0]! : { anyOf };
  }
  if (range) return { type: 'integer', minimum: range[0], maximum: range[1] };
  return kind === 'any' ? {} : { type: kind, ...(names && { enum: names }) };
}

function propertiesOf(options: Readonly<Record<string, Option>>): [string, JsonSchema][] {
  return Object.entries(options).map(([key, each]) => [
    key,
    { ...schemaOf(each.type), description: descriptionOf(each) },
  ]);
}

export function jsonSchemaText(): string {
  const keys = Object.values(GROUPS).flatMap(propertiesOf);
  // A key whose entries are all commented out is null.
  const properties = keys.map(([key, { description, ...type }]) => [
    key,
    { description, anyOf: [...(type.anyOf ?? [type]), { type: 'null' }] },
  ]);
  // As patterns, the other spellings are accepted but not suggested.
  const flags = OPTIONS.flatMap(
    ([, { flag }]) => flag?.slice(2).replace(/-(.)/g, (_, letter) => letter.toUpperCase()) ?? [],
  );
  const spellings = [...keys.map(([key]) => key).filter((key) => /[A-Z]/.test(key)), ...flags].map((name) => [
    `^${name.replace(/[A-Z]/g, (letter) => `(${letter}|[-_]${letter.toLowerCase()})`)}$`,
    { $ref: `#/properties/${keyOf(name)}` },
  ]);
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: 'Generated. `mqlab check --print-schema` prints the current version.',
    title: 'mqlab.yaml',
    type: 'object',
    properties: Object.fromEntries(properties),
    patternProperties: { '^(x-|\\$schema$)': {}, ...Object.fromEntries(spellings) },
    additionalProperties: false,
  };
  return `${JSON.stringify(schema, null, 2)}\n`;
}

/** By heading: the key, its type, its flag and its description. */
export function keyRows(): [string, string[][]][] {
  const rowsOf = ([path, schema]: [string, JsonSchema]): string[][] => [
    [
      `\`${path}\``,
      typeOf(schema),
      optionOf(path)?.value === undefined ? '' : `\`${flagOf(path as OptionKey)}\``,
      schema.description!,
    ],
    ...keysWithin(path, schema).flatMap(rowsOf),
  ];
  return Object.entries(GROUPS).map(([heading, entries]) => [heading, propertiesOf(entries).flatMap(rowsOf)]);
}

function keysWithin(path: string, schema: unknown): [string, JsonSchema][] {
  if (typeof schema !== 'object') return [];
  const { anyOf = [], properties = {}, items, additionalProperties } = schema as JsonSchema;
  return [
    ...Object.entries(properties).map(([key, each]): [string, JsonSchema] => [`${path}.${key}`, each]),
    ...anyOf.flatMap((each) => keysWithin(path, each)),
    ...keysWithin(`${path}[]`, items),
    ...keysWithin(`${path}.*`, additionalProperties),
  ];
}

function typeOf({ anyOf, enum: names, type = 'any', minimum, maximum }: JsonSchema): string {
  if (anyOf !== undefined) return anyOf.map(typeOf).join(', ');
  if (names !== undefined) return names.map((name) => `\`${name}\``).join(', ');
  return { integer: `${minimum} to ${maximum}`, array: 'list', object: 'map' }[type] ?? type;
}
