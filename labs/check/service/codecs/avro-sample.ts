/** Fills in an Avro schema with sample values. Nullable fields get a value too, because services often need one. */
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
import { temporalSample } from './avro-logical.ts';
import { SampleSize } from './sample-size.ts';
import { IdSlot, OPTIONAL_DEPTH_MAX, sampleSymbol } from './template.ts';

/** @param enclosing The records that are being filled in, outermost first. */
export function sampleAvro(
  type: Type,
  path: readonly string[] = [],
  enclosing: readonly Type[] = [],
  size: SampleSize = new SampleSize(),
): unknown {
  size.add(kindOf(type) === 'fixed' ? 1 + sizeOf(type) / 32 : 1, enclosing.length);
  const { logicalType, precision, scale = 0 } = sourceOf(type);
  const isWanted = (each: Type): boolean =>
    !enclosing.includes(each) && (kindOf(each) !== 'record' || (size.hasRoom && enclosing.length < OPTIONAL_DEPTH_MAX));
  if (logicalType === 'decimal' && /bytes|fixed/.test(kindOf(type))) return Number(precision) > Number(scale) ? 1 : 0;
  switch (kindOf(type)) {
    case 'record': {
      if (enclosing.filter((each) => each === type).length > 1) throw new Error(`${type.name} always contains itself`);
      const entries = fieldsOf(type).map(({ name, type: fieldType, default: fallback }) => {
        const value = sampleAvro(fieldType, [...path, name], [...enclosing, type], size);
        const hasUsefulDefault =
          value instanceof IdSlot && Boolean(fallback) && typeof fallback === typeof value.sample;
        return [name, hasUsefulDefault && value.kind !== 'uuid' ? new IdSlot(value.path, value.kind, fallback) : value];
      });
      return Object.fromEntries(entries);
    }
    case 'union': {
      const branches = branchesOf(type);
      const values = branches.filter((branch) => kindOf(branch) !== 'null');
      const branch = values.find(isWanted) ?? (values.length < branches.length ? undefined : values[0]);
      if (branch === undefined) return null;
      const value = sampleAvro(branch, path, enclosing, size);
      return values.length === 1 ? value : { [branch.branchName!]: value };
    }
    case 'array':
      return isWanted(elementOf(type)) ? [sampleAvro(elementOf(type), path, enclosing, size)] : [];
    case 'map':
      return isWanted(elementOf(type))
        ? { sample: sampleAvro(elementOf(type), [...path, 'sample'], enclosing, size) }
        : {};
    case 'enum':
      return sampleSymbol(symbolsOf(type));
    case 'string':
    case 'bytes':
      return new IdSlot(path, logicalType === 'uuid' ? 'uuid' : 'text');
    case 'fixed':
      return sizeOf(type) === 16 ? new IdSlot(path, 'uuid') : '0'.repeat(sizeOf(type));
    case 'int':
    case 'long':
      return temporalSample(logicalType) ?? new IdSlot(path, 'number');
    case 'boolean':
      return false;
    case 'null':
      return null;
    default:
      return 1;
  }
}
