/** The records of a Produce request, for `--capture`. */
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import type { RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { isText } from '../../codecs/schemaless.ts';
import type { Publication } from '../../rig/publication.ts';

/** Leaves out tombstones, and a corrupt batch, which the broker rejects. */
export function publicationsIn(topic: string, batches: readonly RecordBatch[]): Publication[] {
  const records = batches.flatMap((batch) => attempt(() => [...recordsOf(batch)]) ?? []);
  return records.flatMap(({ key, value, headers }) => {
    if (value === null) return [];
    const texts = headers.filter((each) => isText(Buffer.from(each.value ?? '')));
    return {
      routes: new Map([[topic, { topic }]]),
      key: key && Buffer.from(key),
      body: Buffer.from(value),
      headers: Object.fromEntries(texts.map((each) => [each.key, String(each.value ?? '')])),
      notes: headers.flatMap((each) =>
        texts.includes(each) ? [] : `The header ${each.key} is binary, and was left out.`,
      ),
    };
  });
}
