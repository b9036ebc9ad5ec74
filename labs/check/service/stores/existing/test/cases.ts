/** Generated checks of a sink whose store already has entries with the names that a careless check would reuse. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import type { ServiceCheck } from '../../../options.ts';
import { NAMINGS, type Naming } from './namings.ts';

const FILE_IDS = {
  text: (n: number) => `ORD-${70_000 + n}`,
  number: (n: number) => 70_000 + n,
  uuid: (n: number) => `0b0e5f0a-7c1d-4e2f-9a3b-${String(n).padStart(12, 'c')}`,
  escaped: (n: number) => `订单${70_000 + n}`,
};
const NUMBERS = Array.from({ length: 20 }, (_, n) => n);

export const cases = fc.record({
  naming: fc.constantFrom(...(Object.keys(NAMINGS) as Naming[])),
  /** A format of `--id-format`, or that of the ids in an `--input` file. */
  ids: fc.constantFrom(
    ...['order-{n}', 'number', 'uuid', 'hex24', 'A1{n}0'].map((format) => ({ format })),
    ...(Object.keys(FILE_IDS) as (keyof typeof FILE_IDS)[]).map((file) => ({ file })),
  ),
  effects: fc.constantFrom('found', 'listed', 'stdout'),
  /** It clears nothing in this store. */
  hasReset: fc.boolean(),
  isHostAndPort: fc.boolean(),
  existingGroup: fc.boolean(),
  partitions: fc.integer({ min: 1, max: 3 }),
});

export type Case = typeof cases extends fc.Arbitrary<infer T> ? T : never;

/** The names of the user's entries: those of the first offsets, of the first ids, and of the ids in the file. */
export function existingNames({ naming, ids, partitions }: Case): string[] {
  const idOf = (n: number): string =>
    'file' in ids ? String(FILE_IDS[ids.file](n)) : ids.format.replace(/\{n\}|^\w+$/, String(n));
  const names = NUMBERS.flatMap((offset) =>
    Array.from({ length: partitions }, (_, partition) => NAMINGS[naming]({ id: idOf(offset), partition, offset })),
  );
  return [...new Set(names)];
}

/** @param listValues Lists the store's values. The sink stores the id as the value, and prints `stored ID`. */
export function optionsOf(it: Case, directory: string, listValues: ServiceCheck['effects']): ServiceCheck {
  const { ids, effects, hasReset, existingGroup, partitions } = it;
  const input = join(directory, 'events.ndjson');
  if ('file' in ids) {
    const lines = NUMBERS.map((n) => JSON.stringify({ id: FILE_IDS[ids.file](n) }));
    writeFileSync(input, lines.join('\n').replaceAll('订', '\\u8ba2'));
  }
  return {
    ...('file' in ids ? { input, id: 'id', message: undefined } : { idFormat: ids.format }),
    ...(effects === 'listed' && { effects: listValues }),
    ...(effects === 'stdout' && { effectsStdout: '^stored', expect: 'at-least-once' }),
    ...(hasReset && { reset: () => {} }),
    existingGroup,
    partitions,
  };
}
