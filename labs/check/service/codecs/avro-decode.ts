/**
 * Decodes Avro to plain JSON values. avsc is not used here, because it trusts the lengths in the data: bytes of another
 * format can make it loop for billions of items.
 */
import {
  branchesOf,
  elementOf,
  fieldsOf,
  kindOf,
  sizeOf,
  sourceOf,
  symbolsOf,
} from '@mqlab/core/registry/avro/compile.ts';
import type { Type } from 'avsc';
import { Cursor } from '../protocols/cursor.ts';
import { uuidOf } from '../protocols/text.ts';
import { decimalText } from './avro-logical.ts';
import { bare } from './json.ts';
import { readSchemaless } from './schemaless.ts';

/** Nulls and empty records take no bytes, so the length of the data does not limit their number. */
const EMPTY_ITEMS_MAX = 10_000;
/** Such values can also be fields, and a few nested records can declare billions of them. */
const VALUES_PER_BYTE_MAX = 16;

/** @throws RangeError unless the bytes are exactly one value of the type. */
export function decodeAvro(root: Type, bytes: Buffer): unknown {
  const reader = new Cursor(bytes);
  let itemsLeft = bytes.length + EMPTY_ITEMS_MAX;
  let valuesLeft = VALUES_PER_BYTE_MAX * itemsLeft;
  const sized = (): Buffer => reader.take(Number(reader.zigzag()));

  function pick<T>(options: readonly T[], index = Number(reader.zigzag())): T {
    if (options[index] === undefined) throw new RangeError(`Expected an index below ${options.length}, got ${index}`);
    return options[index];
  }

  function blocks<T>(readItem: () => T): T[] {
    const items: T[] = [];
    for (let count = Number(reader.zigzag()); count !== 0; count = Number(reader.zigzag())) {
      // A negative count is followed by the size of the block.
      if (count < 0) reader.zigzag();
      if ((itemsLeft -= Math.abs(count)) < 0) throw new RangeError('The data has fewer items than it declares');
      for (let at = Math.abs(count); at > 0; at--) items.push(readItem());
    }
    return items;
  }

  function read(type: Type): unknown {
    if (--valuesLeft < 0) throw new RangeError('The schema declares too many values that take no bytes');
    switch (kindOf(type)) {
      case 'null':
        return null;
      case 'boolean':
        return pick([false, true], reader.take(1)[0]);
      case 'int':
      case 'long':
        return reader.zigzag();
      case 'float':
        return reader.take(4).readFloatLE();
      case 'double':
        return reader.take(8).readDoubleLE();
      case 'string':
        return sized().toString();
      case 'bytes':
        return bytesValue(type, sized());
      case 'fixed':
        return bytesValue(type, reader.take(sizeOf(type)));
      case 'enum':
        return pick(symbolsOf(type));
      case 'union':
        return read(pick(branchesOf(type)));
      case 'array':
        return blocks(() => read(elementOf(type)));
      case 'map':
        return Object.fromEntries(blocks(() => [sized().toString(), read(elementOf(type))]));
      default:
        return Object.fromEntries(fieldsOf(type).map((field) => [field.name, read(field.type)]));
    }
  }

  const value = read(root);
  if (reader.remaining > 0) throw new RangeError(`${reader.remaining} bytes follow the value`);
  return value;
}

function bytesValue(type: Type, bytes: Buffer): unknown {
  const source = sourceOf(type);
  if (source.logicalType === 'decimal') return bare(decimalText(bytes, source));
  return source.logicalType === 'uuid' && bytes.length === 16 ? uuidOf(bytes) : readSchemaless(bytes);
}
