/** Resolves `$ref` in a JSON Schema and the schemas that it was registered with. Nothing is downloaded. */

import { attempt } from '../../support/errors.ts';
import { isJsonObject, type JsonObject } from '../json-values.ts';
import type { WorkBudget } from '../work-budget.ts';

/** A schema, and the schemas that it refers to by name. */
export interface JsonDocument {
  readonly json: unknown;
  readonly references: ReadonlyMap<string, unknown>;
}

/** A file, or a subschema with an `$id`. */
interface Resource {
  readonly json: unknown;
  readonly uri: string;
  readonly file: unknown;
  readonly anchors: Map<string, JsonObject>;
}

const BASE_URI = 'registry:/';
const STEPS_PER_URI = 10;

export class References {
  readonly #budget: WorkBudget;
  readonly #byUri = new Map<string, Resource>();
  readonly #enclosing = new Map<unknown, Resource>();

  constructor({ json, references }: JsonDocument, budget: WorkBudget) {
    this.#budget = budget;
    for (const [name, file] of [['', json] as const, ...references]) this.#index(name, file);
  }

  /** The target of the schema's `$ref`, or undefined. */
  targetOf(schema: JsonObject): unknown {
    const own = this.#enclosing.get(schema)!;
    this.#budget.spend(String(schema.$ref).length / 4);
    const [name = '', fragment = ''] = String(schema.$ref).split('#');
    const resource =
      name === '' ? own : (this.#byUri.get(this.#uriOf(name, own.uri)) ?? this.#byUri.get(this.#uriOf(name, BASE_URI)));
    if (/^[^/]/.test(fragment)) return resource?.anchors.get(fragment);
    // Generators give subschemas an `$id`, and still point from the root of the file.
    return resource && (pointedAt(resource.json, fragment) ?? pointedAt(resource.file, fragment));
  }

  /** Before draft 2019-09, the keywords beside a `$ref` are ignored. The default is draft 7. */
  appliesSiblings(schema: JsonObject): boolean {
    const { $schema } = this.#enclosing.get(schema)!.file as JsonObject;
    return typeof $schema === 'string' && /^https?:\/\/json-schema.org\/draft\/20/.test($schema);
  }

  #index(name: string, file: unknown): void {
    const add = (json: unknown, uri: string): Resource => {
      const resource = { json, uri, file, anchors: new Map() };
      if (!this.#byUri.has(uri)) this.#byUri.set(uri, resource);
      return resource;
    };
    const pending: [unknown, Resource][] = [[file, add(file, this.#uriOf(name, BASE_URI))]];
    for (let [json, resource] of pending) {
      this.#budget.spend(1);
      if (isJsonObject(json)) {
        const [id, fragment] = typeof json.$id === 'string' ? json.$id.split('#') : [];
        if (id) resource = add(json, this.#uriOf(id, resource.uri));
        const anchor = json.$anchor ?? json.$dynamicAnchor ?? fragment;
        if (typeof anchor === 'string') resource.anchors.set(anchor, json);
        if (json.$ref !== undefined) this.#enclosing.set(json, resource);
      }
      if (typeof json === 'object' && json !== null)
        for (const each of Object.values(json)) pending.push([each, resource]);
    }
  }

  #uriOf(name: string, base: string): string {
    this.#budget.spend(STEPS_PER_URI, name.length + base.length);
    return URL.canParse(name, base) ? new URL(name, base).href : name;
  }
}

function pointedAt(root: unknown, pointer: string): unknown {
  let json = root;
  for (const step of pointer.split('/').slice(1)) {
    const [parent, key] = [Object(json) as JsonObject, step.replaceAll('~1', '/').replaceAll('~0', '~')];
    const found = [percentDecoded(key), key].find((each) => Object.hasOwn(parent, each));
    json = found === undefined ? undefined : parent[found];
  }
  return json;
}

function percentDecoded(text: string): string {
  return attempt(() => decodeURIComponent(text)) ?? text;
}
