import type { Snapshot } from './collection.ts';
import { toNumber } from './decimal.ts';
import { STORED_OFFSET, whyNoAmount } from './names.ts';

/** The numbers in the stores that are named like a Kafka offset. */
export function storedOffsetsIn({ collections }: Snapshot): number[] {
  return collections.flatMap(({ name, schema, entries }) =>
    entries.flatMap(({ key, cells }) => {
      const columns = [...cells.keys()];
      const isOffset = (column: string): boolean =>
        whyNoAmount(schema.unit === 'key' ? key : name, column, columns) === STORED_OFFSET;
      return [...cells].flatMap(([column, cell]) =>
        cell.kind === 'number' && isOffset(column) ? toNumber(cell.value!) : [],
      );
    }),
  );
}
