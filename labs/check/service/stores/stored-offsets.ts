import type { Snapshot } from './collection.ts';
import { toNumber } from './decimal.ts';
import { STORED_OFFSET, whyNoAmount } from './names.ts';

/** The numbers in the stores that are named like a Kafka offset. */
export function storedOffsetsIn({ collections }: Snapshot): number[] {
  return collections.flatMap(({ name, schema, entries }) => {
    // The rows of a table have the same columns, and their names take long to classify.
    const known = new Map<string, string[]>();
    return entries.flatMap(({ key, cells }) => {
      const [owner, columns] = [schema.unit === 'key' ? key : name, [...cells.keys()]];
      const layout = `${owner}\0${columns.join('\0')}`;
      if (!known.has(layout))
        known.set(
          layout,
          columns.filter((column) => whyNoAmount(owner, column, columns) === STORED_OFFSET),
        );
      const offsets = known.get(layout)!.map((column) => cells.get(column)!);
      return offsets.flatMap(({ kind, value }) => (kind === 'number' ? toNumber(value!) : []));
    });
  });
}
