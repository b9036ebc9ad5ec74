/**
 * Splits a JSON Schema into intersections, unions and plain constraints, so that each has one rule of comparison.
 *
 * Invariant: a subschema always has the same shape object. Parts are created on demand, because references form cycles.
 */
import { isJsonObject, type JsonObject } from '../json-values.ts';
import type { WorkBudget } from '../work-budget.ts';
import { type JsonDocument, References } from './references.ts';
import { listOf, objectOf, VALUE_KEYWORDS } from './values.ts';

export interface Plain {
  readonly kind: 'plain';
  /** Its `$ref`, `allOf`, `anyOf` and `oneOf` belong to other shapes. */
  readonly keywords: JsonObject;
  readonly shapes: Shapes;
}

export interface Combined {
  readonly kind: 'allOf' | 'anyOf' | 'oneOf';
  readonly length: number;
  part(index: number): Shape;
}

export type Shape = boolean | Plain | Combined | { readonly kind: 'unresolved'; readonly reference: string };

const COMBINATORS = ['allOf', 'anyOf', 'oneOf'] as const;
const CONSTRAINTS = new Set([
  ...VALUE_KEYWORDS,
  ...['not', 'if', '$dynamicRef', '$recursiveRef'],
  ...['properties', 'patternProperties', 'additionalProperties', 'unevaluatedProperties', 'propertyNames'],
  ...['required', 'dependencies', 'dependentRequired', 'dependentSchemas'],
  ...['items', 'prefixItems', 'additionalItems', 'unevaluatedItems', 'contains'],
]);
const HOPS_MAX = 100;

export class Shapes {
  readonly #document: JsonDocument;
  readonly #budget: WorkBudget;
  readonly #known = new Map<JsonObject, Shape>();
  #index: References | undefined;

  constructor(document: JsonDocument, budget: WorkBudget) {
    this.#document = document;
    this.#budget = budget;
  }

  /** A missing schema accepts everything. */
  of(schema: unknown, hops = 0): Shape {
    if (!isJsonObject(schema)) return schema !== false;
    if (!this.#known.has(schema)) this.#known.set(schema, this.#split(schema, hops));
    return this.#known.get(schema)!;
  }

  /** The subschemas that can apply to the same value as the schema. The `unevaluated` keywords depend on them. */
  appliedWith(schema: JsonObject): JsonObject[] {
    const found = new Set([schema]);
    for (const each of found) {
      const inner = [
        ...[...COMBINATORS, 'if', 'then', 'else'].flatMap((keyword) => listOf(each[keyword])),
        ...Object.values(objectOf(each.dependentSchemas)),
        typeof each.$ref === 'string' && this.#references.targetOf(each),
      ];
      this.#budget.spend(4 + inner.length);
      for (const subschema of inner.filter(isJsonObject)) found.add(subschema);
    }
    return [...found].slice(1);
  }

  get #references(): References {
    return (this.#index ??= new References(this.#document, this.#budget));
  }

  #split(schema: JsonObject, hops: number): Shape {
    const [keywords, parts]: [string[], Shape[]] = [Object.keys(schema), []];
    this.#budget.spend(2 + keywords.length);
    if (keywords.some((each) => CONSTRAINTS.has(each))) parts.push({ kind: 'plain', keywords: schema, shapes: this });
    if (typeof schema.$ref === 'string') {
      const target = hops < HOPS_MAX ? this.#references.targetOf(schema) : undefined;
      parts.push(target === undefined ? { kind: 'unresolved', reference: schema.$ref } : this.of(target, hops + 1));
      if (!this.#references.appliesSiblings(schema)) return parts.at(-1)!;
    }
    for (const kind of COMBINATORS) {
      const list = schema[kind];
      if (Array.isArray(list)) parts.push({ kind, length: list.length, part: (index) => this.of(list[index]) });
    }
    return parts.length > 1
      ? { kind: 'allOf', length: parts.length, part: (index) => parts[index]! }
      : (parts[0] ?? true);
  }
}
