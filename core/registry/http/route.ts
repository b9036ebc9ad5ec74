/** What the routes of both REST APIs share. */
import type { IncomingHttpHeaders } from 'node:http';
import { isJsonObject, type JsonObject } from '../json-values.ts';
import { RegistryError } from '../registry-error.ts';
import { SCHEMA_TYPES, type SchemaType } from '../schema.ts';
import type { SchemaStore, StoredSchema } from '../store.ts';

export interface Request {
  readonly store: SchemaStore;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** A response that is sent as it is. A handler's other results are sent as JSON. */
export class SchemaText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** `parts` are the decoded path segments that matched a `*`. */
export type Handler = (request: Request, ...parts: string[]) => unknown;

/** By method and path, such as `GET /subjects/*`. The first match wins. */
export type Routes = Readonly<Record<string, Handler>>;

export function jsonBody({ body }: Request): JsonObject {
  let json: unknown;
  try {
    json = JSON.parse(body);
  } catch (error) {
    throw new RegistryError('badRequest', `The body is not valid JSON: ${(error as Error).message}`);
  }
  if (isJsonObject(json)) return json;
  throw new RegistryError('badRequest', 'The body must be a JSON object.');
}

/** Python's clients send `True`. */
export function isSet({ query }: Request, name: string): boolean {
  return query.get(name)?.toLowerCase() === 'true';
}

/** Returns -1 for the latest version. */
export function versionNumber(given: unknown): number {
  const text = String(given);
  if (text === 'latest' || text === '-1') return -1;
  if (/^[1-9]\d{0,9}$/.test(text)) return Number(text);
  const message = `The specified version '${text}' is not a valid version id. Expected a positive integer or "latest".`;
  throw new RegistryError('invalidVersion', message);
}

export function schemaTypeOf(given: unknown): SchemaType {
  const type = SCHEMA_TYPES.find((each) => each === (given || 'AVRO'));
  if (type !== undefined) return type;
  throw new RegistryError('invalidSchema', `Invalid schema type ${given}. Expected ${SCHEMA_TYPES.join(', ')}.`);
}

export function stringField(object: JsonObject, name: string): string {
  const value = object[name];
  if (typeof value === 'string') return value;
  throw new RegistryError('invalidSchema', `The field "${name}" must be a string.`);
}

/** A missing list is empty. */
export function objectsField(object: JsonObject, name: string): JsonObject[] {
  const value = object[name] ?? [];
  if (Array.isArray(value) && value.every(isJsonObject)) return value;
  throw new RegistryError('invalidSchema', `The field "${name}" must be an array of objects.`);
}

export function schemaWithId({ store }: Request, id: string): StoredSchema {
  return store.schemaById(/^\d+$/.test(id) ? Number(id) : 0) ?? schemaNotFound(`Schema ${id} not found`);
}

export function schemaNotFound(message: string): never {
  throw new RegistryError('schemaNotFound', message);
}
