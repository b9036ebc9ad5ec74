/**
 * Compiles an Avro schema with avsc. In its values, a long is a bigint and a union is `null` or `{ BRANCH: value }`.
 *
 * avsc does not see defaults and logical types. It rejects defaults that Java accepts, and these are common. `sourceOf`
 * returns them.
 */
import avsc, { type Type } from 'avsc';
import { isJsonObject, type JsonObject } from '../json-values.ts';

interface AvroField {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly type: Type;
  /** As JSON, or undefined if the field has none. */
  readonly default: unknown;
}

const sources = new WeakMap<Type, JsonObject>();

/** @param schema A result of `inlineAvro`. */
export function compileAvro(schema: unknown): Type {
  const stripped = new WeakSet<object>();
  const typeHook = (node: unknown, options: object): Type | undefined => {
    if (!isJsonObject(node) || stripped.has(node)) return undefined;
    const plain = Array.isArray(node.fields)
      ? { ...node, fields: node.fields.map(({ default: _, ...field }: JsonObject) => field) }
      : { ...node };
    stripped.add(plain);
    const type = node.type === 'long' ? bigintType() : avsc.Type.forSchema(plain as avsc.Schema, options);
    sources.set(type, node);
    return type;
  };
  const registry = Object.create(null);
  return avsc.Type.forSchema(schema as avsc.Schema, { typeHook, registry, wrapUnions: true, omitRecordMethods: true });
}

/** The JSON that defined the type. It is empty for a union. */
export function sourceOf(type: Type): JsonObject {
  return sources.get(type) ?? {};
}

/** The type's name in the Avro specification, such as `long`, `record` or `union`. */
export function kindOf({ typeName }: Type): string {
  if (typeName === 'error') return 'record';
  return typeName === 'abstract:long' ? 'long' : typeName === 'union:wrapped' ? 'union' : typeName;
}

export function fieldsOf(record: Type): AvroField[] {
  const declared = sourceOf(record).fields as JsonObject[];
  return (record as avsc.types.RecordType).fields.map(({ name, aliases, type }, at) => ({
    name,
    aliases,
    type,
    default: declared[at]!.default,
  }));
}

export const branchesOf = (union: Type): Type[] => (union as avsc.types.WrappedUnionType).types;
export const symbolsOf = (enumeration: Type): string[] => (enumeration as avsc.types.EnumType).symbols;
export const sizeOf = (fixed: Type): number => (fixed as avsc.types.FixedType).size;

/** The type of an array's items or a map's values. */
export function elementOf(type: Type): Type {
  return (
    kindOf(type) === 'array' ? (type as avsc.types.ArrayType).itemsType : (type as avsc.types.MapType).valuesType
  ) as Type;
}

function bigintType(): Type {
  return avsc.types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (value: bigint) => {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64LE(value);
      return bytes;
    },
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (value: unknown) => typeof value === 'bigint',
    compare: (a: bigint, b: bigint) => Number(a > b) - Number(a < b),
  });
}
