/**
 * Compatibility of JSON Schemas: the reader must accept every document that the writer accepts.
 *
 * Invariant: a change to a keyword that is not compared here is an error, never a verdict.
 */
import { canonicalJson, isJsonObject, type JsonObject } from '../json-values.ts';
import { notImplemented } from '../registry-error.ts';
import type { WorkBudget } from '../work-budget.ts';

const LOWER_BOUNDS = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties'];
const UPPER_BOUNDS = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties'];
/** The reader may drop one of these, but not add or change it. */
const EXACT = ['pattern', 'const', 'uniqueItems'];
const NOT_COMPARED = [
  ...['allOf', 'anyOf', 'oneOf', 'not', 'if', 'then', 'else', 'multipleOf', '$dynamicRef', '$recursiveRef'],
  ...['patternProperties', 'propertyNames', 'unevaluatedProperties'],
  ...['dependencies', 'dependentRequired', 'dependentSchemas'],
  ...['prefixItems', 'additionalItems', 'unevaluatedItems', 'contains', 'minContains', 'maxContains'],
];
const ALL_TYPES = ['null', 'boolean', 'object', 'array', 'number', 'string'];

/** A schema, and the schemas that it refers to by name. */
export interface JsonDocument {
  readonly json: unknown;
  readonly references: ReadonlyMap<string, unknown>;
}

/** A subschema, and the document against which its `$ref` is resolved. */
interface Node {
  readonly schema: unknown;
  readonly document: JsonDocument;
}

/**
 * Why `reader` rejects documents that `writer` accepts. Empty if it accepts them all.
 * @throws RegistryError if the difference is in a keyword that is not compared.
 */
export function jsonProblems(reader: JsonDocument, writer: JsonDocument, budget: WorkBudget): string[] {
  const problems: string[] = [];
  const seen = new Map<unknown, Set<unknown>>();

  function compare(readerNode: Node, writerNode: Node, path: string): void {
    budget.spend(10, path.length);
    budget.checkDepth(path.split('/').length);
    const [reads, writes] = [resolve(readerNode, path), resolve(writerNode, path)];
    if (writes.schema === false || reads.schema === true || seen.get(reads.schema)?.has(writes.schema)) return;
    if (reads.schema === false) return void problems.push(`${path}: the reader does not allow it`);
    seen.set(reads.schema, (seen.get(reads.schema) ?? new Set()).add(writes.schema));
    const [read, written] = [reads.schema, writes.schema].map(objectOf) as [JsonObject, JsonObject];
    budget.spend(JSON.stringify([read, written]).length / 4);
    const descend = (a: unknown, b: unknown, step: string): void =>
      compare({ ...reads, schema: a ?? true }, { ...writes, schema: b ?? true }, `${path}/${step}`);

    const isTuple = Array.isArray(read.items) || Array.isArray(written.items);
    for (const keyword of isTuple ? [...NOT_COMPARED, 'items'] : NOT_COMPARED) {
      if (canonicalJson(read[keyword]) !== canonicalJson(written[keyword])) throw undecided(keyword, path);
      // Equal text can still refer to definitions that changed.
      for (const $ref of refsIn(read[keyword])) descend({ $ref }, { $ref }, keyword);
    }
    const narrowed = narrowedKeywords(read, written);
    problems.push(...narrowed.map((keyword) => `${path}: the reader's "${keyword}" is stricter`));
    if (narrowed.includes('type')) return;

    const [readProperties, writtenProperties] = [objectOf(read.properties), objectOf(written.properties)];
    const required = new Set(listOf(written.required));
    for (const name of listOf(read.required) as string[]) {
      if (required.has(name) || objectOf(readProperties[name]).default !== undefined) continue;
      problems.push(`${path}/${name}: only the reader requires it, and it has no default`);
    }
    for (const name of Object.keys({ ...writtenProperties, ...readProperties })) {
      const before = problems.length;
      const isNew = !Object.hasOwn(writtenProperties, name);
      const reading = Object.hasOwn(readProperties, name) ? readProperties[name] : read.additionalProperties;
      descend(reading, isNew ? written.additionalProperties : writtenProperties[name], name);
      if (!isNew || problems.length === before) continue;
      problems.length = before;
      problems.push(`${path}/${name}: the writer's "additionalProperties" allows other values for this property`);
    }
    descend(read.additionalProperties, written.additionalProperties, 'additionalProperties');
    if (!isTuple) descend(read.items, written.items, 'items');
  }

  compare({ schema: reader.json, document: reader }, { schema: writer.json, document: writer }, '#');
  return problems;
}

function narrowedKeywords(read: JsonObject, written: JsonObject): string[] {
  const types = listOf(read.type ?? ALL_TYPES);
  const isRead = (type: unknown): boolean => types.includes(type) || (type === 'integer' && types.includes('number'));
  const values = new Set(listOf(read.enum).map(canonicalJson));
  const keepsValues = written.enum !== undefined && listOf(written.enum).every((v) => values.has(canonicalJson(v)));
  const differs = (keyword: string): boolean =>
    read[keyword] !== undefined && canonicalJson(read[keyword]) !== canonicalJson(written[keyword]);
  return [
    ...(listOf(written.type ?? ALL_TYPES).every(isRead) ? [] : ['type']),
    ...(read.enum === undefined || keepsValues ? [] : ['enum']),
    ...LOWER_BOUNDS.filter((keyword) => differs(keyword) && !(Number(read[keyword]) <= Number(written[keyword]))),
    ...UPPER_BOUNDS.filter((keyword) => differs(keyword) && !(Number(read[keyword]) >= Number(written[keyword]))),
    ...EXACT.filter((keyword) => differs(keyword) && !(keyword === 'uniqueItems' && read[keyword] === false)),
  ];
}

function resolve(node: Node, path: string, hops = 0): Node {
  const { $ref } = objectOf(node.schema);
  if (typeof $ref !== 'string') return node;
  const [name = '', pointer = ''] = $ref.split('#');
  const document = name === '' ? node.document : { ...node.document, json: node.document.references.get(name) };
  let schema = document.json;
  for (const step of pointer.split('/').slice(1)) {
    schema = (schema as JsonObject | undefined)?.[step.replaceAll('~1', '/').replaceAll('~0', '~')];
  }
  if (schema === undefined || /^[^/]/.test(pointer) || hops > 100) throw undecided(`$ref: ${$ref}`, path);
  return resolve({ schema, document }, path, hops + 1);
}

function refsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    key === '$ref' && typeof each === 'string' ? [each] : refsIn(each),
  );
}

function undecided(keyword: string, path: string): Error {
  return notImplemented(
    `the JSON Schema compatibility check for "${keyword}" at ${path}`,
    "To register the schema, set the subject's compatibility to NONE.",
  );
}

const objectOf = (value: unknown): JsonObject => (isJsonObject(value) ? value : {});
const listOf = (value: unknown): unknown[] => (value === undefined ? [] : [value].flat());
