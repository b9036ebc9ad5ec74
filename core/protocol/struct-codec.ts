import { Reader } from './reader.ts';
import { WireError } from './wire-error.ts';
import type { Writer } from './writer.ts';

/**
 * Generates a specialized codec for each struct and version, on first use.
 *
 * A generic loop over fields would be one megamorphic call site for all messages. In generated code each field has its
 * own call site, and the decoded object is a single literal with one hidden class.
 *
 * Invariants: names and defaults come only from this package's schemas, never from a peer. Fields are read in schema
 * order, with tagged fields last. An absent field gets its default. Empty arrays are always new, and default structs
 * are frozen and shared.
 */
export interface Codec<T> {
  write(writer: Writer, value: T): void;
  read(reader: Reader): T;
  /** The smallest encoded size of this type. Used to reject impossible array lengths. */
  readonly bytesMin: number;
  /** The inline source code, if it is a single call such as `r.int32()` or `w.int32(v)`. */
  readonly source?: { readonly read: string; readonly write: string };
}

export interface StructField {
  readonly name: string;
  readonly defaultValue: unknown;
  readonly tag: number | undefined;
  /** Null where the version does not have the field. */
  readonly codec: Codec<unknown> | null;
}

type Struct = Record<string, unknown>;
type PresentField = StructField & { readonly codec: Codec<unknown> };
type Tagged = PresentField & { readonly tag: number };

export function structCodec(fields: readonly StructField[], flexible: boolean): Codec<Struct> {
  const present = fields.filter((field): field is PresentField => field.codec !== null);
  const plain = present.filter((field) => field.tag === undefined);
  const tagged = present.filter((field): field is Tagged => field.tag !== undefined).sort((a, b) => a.tag - b.tag);
  const codec: Codec<Struct> = {
    bytesMin: plain.reduce((sum, field) => sum + field.codec.bytesMin, flexible ? 1 : 0),
    write(writer, value) {
      codec.write = writerOf(plain, tagged, flexible);
      codec.write(writer, value);
    },
    read(reader) {
      codec.read = readerOf(fields, tagged, flexible);
      return codec.read(reader);
    },
  };
  return codec;
}

function readerOf(fields: readonly StructField[], tagged: readonly Tagged[], flexible: boolean): Codec<Struct>['read'] {
  const properties = fields.map(({ name, codec, tag, defaultValue }, at) => {
    let value = Array.isArray(defaultValue) ? '[]' : `default${at}`;
    if (codec !== null && tag === undefined) value = codec.source?.read ?? `codec${at}.read(r)`;
    return `${JSON.stringify(name)}: ${value},`;
  });
  const byTag = new Map(tagged.map((field) => [field.tag, field]));
  const text = `
    ${constantsOf(fields)}
    return (r) => {
      const value = { ${properties.join(' ')} };
      ${flexible ? 'const count = r.unsignedVarint(); if (count > 0) readTags(r, count, tagged, value);' : ''}
      return value;
    };`;
  return new Function('fields', 'tagged', 'readTags', text)(fields, byTag, readTags);
}

function writerOf(
  plain: readonly PresentField[],
  tagged: readonly Tagged[],
  flexible: boolean,
): Codec<Struct>['write'] {
  const steps = plain.map(({ name, codec }, at) => {
    const step = codec.source?.write ?? `codec${at}.write(w, v)`;
    return `v = value[${JSON.stringify(name)}]; if (v === undefined) v = default${at}; ${step};`;
  });
  const fields = [...plain, ...tagged];
  const text = `
    ${constantsOf(fields)}
    return (w, value) => {
      let v;
      ${steps.join('\n')}
      ${flexible ? tagsOf(tagged, plain.length) : ''}
    };`;
  return new Function('fields', 'isDefault', text)(fields, isDefault);
}

/**
 * Generates code that writes the count of non-default tagged fields, then the fields. `first` is the index of the first
 * one's constants.
 */
function tagsOf(tagged: readonly Tagged[], first: number): string {
  const steps = tagged.map(({ name, tag, codec }, index) => {
    const at = first + index;
    const take = `v = value[${JSON.stringify(name)}];`;
    const write = codec.source?.write ?? `codec${at}.write(w, v)`;
    return {
      count: `${take} const has${at} = v !== undefined && !isDefault(v, default${at}); if (has${at}) count++;`,
      write: `if (has${at}) { ${take} w.unsignedVarint(${tag}); const begin = w.beginSized(); ${write}; w.endSized(begin); }`,
    };
  });
  return `
    let count = 0;
    ${steps.map(({ count }) => count).join('\n')}
    w.unsignedVarint(count);
    ${steps.map(({ write }) => write).join('\n')}`;
}

/** Generates a constant for each field's codec and default. */
function constantsOf(fields: readonly StructField[]): string {
  const lines = fields.map((_, at) => `const { codec: codec${at}, defaultValue: default${at} } = fields[${at}];`);
  return lines.join('\n');
}

/** The codec of an array. Each element type gets its own loop, to keep the call sites monomorphic. */
export function arrayCodec(item: Codec<unknown>, nullable: boolean, flexible: boolean): Codec<unknown[] | null> {
  const count = flexible ? 'compactArrayCount' : 'arrayCount';
  const codec: Codec<unknown[] | null> = {
    bytesMin: flexible ? 1 : 4,
    write(writer, value) {
      codec.write = new Function(
        'item',
        `return (w, value) => {
          const list = value === null && ${!nullable} ? [] : value;
          const count = list === null ? -1 : list.length;
          w.${count}(count);
          for (let i = 0; i < count; i++) { const v = list[i]; ${item.source?.write ?? 'item.write(w, v)'}; }
        };`,
      )(item);
      codec.write(writer, value);
    },
    read(reader) {
      // Most arrays have one element, and V8 allocates 17 slots at the first push to an empty array.
      const readItem = item.source?.read ?? 'item.read(r)';
      codec.read = new Function(
        'item',
        'nullOf',
        `return (r) => {
          const count = r.${count}(item.bytesMin);
          if (count === -1) return nullOf(r);
          if (count === 0) return [];
          const list = [${readItem}];
          for (let i = 1; i < count; i++) list.push(${readItem});
          return list;
        };`,
      )(item, nullable ? () => null : refuseNull);
      return codec.read(reader);
    },
  };
  return codec;
}

function refuseNull(reader: Reader): never {
  throw new WireError(`null in a non-nullable array before position ${reader.position}`);
}

function isDefault(value: unknown, fallback: unknown): boolean {
  if (value === undefined || value === fallback) return true;
  if (Array.isArray(value)) return Array.isArray(fallback) && value.length === 0;
  if (value !== null && typeof value === 'object' && fallback !== null && typeof fallback === 'object') {
    if (value instanceof Uint8Array)
      return fallback instanceof Uint8Array && value.length === 0 && fallback.length === 0;
    for (const key in fallback) if (!isDefault((value as Struct)[key], (fallback as Struct)[key])) return false;
    return true;
  }
  return false;
}

function readTags(r: Reader, count: number, tagged: ReadonlyMap<number, Tagged>, value: Struct): void {
  let previous = -1;
  for (let i = 0; i < count; i++) {
    const tag = r.unsignedVarint();
    if (tag <= previous) throw new WireError(`tag ${tag} is out of order after tag ${previous}`);
    previous = tag;
    const length = r.unsignedVarint();
    const field = tagged.get(tag);
    r.skip(length);
    if (field === undefined) continue;
    const body = new Reader(r.buffer, r.position - length, r.position);
    body.elementsLeft = r.elementsLeft;
    value[field.name] = field.codec.read(body);
    r.elementsLeft = body.elementsLeft;
  }
}
