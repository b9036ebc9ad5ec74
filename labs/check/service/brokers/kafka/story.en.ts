/** The English sentences for what happens in Kafka. `story.zh.ts` does not compile without the same entries. */
import { all, resultOf } from '../../phrases/en.ts';
import type { Phrase } from '../../phrases/parts.ts';

type Ids = readonly string[];

const offsetsOf = (offsets: readonly number[]): string =>
  `offset${offsets.length === 1 ? '' : 's'} ${offsets.join(', ')}`;
const commitOf = (offset: number, partition: string, group: string | undefined): string =>
  `offset ${offset} of ${partition}${group === undefined ? '' : ` for group ${group}`}`;

export const EN = {
  stored: (ids: Ids, partition: string, offsets: readonly number[]): Phrase => [
    `${all(ids)} was written to ${partition} again, at ${offsetsOf(offsets)}.`,
    `${all(ids)} stored again`,
  ],
  fetched: (who: string, ids: Ids, partition: string, offsets: readonly number[]): Phrase => [
    `${who} fetched ${all(ids)} from ${partition} (${offsetsOf(offsets)}).`,
    `fetch ${all(ids)}`,
  ],
  resumed: (who: string, partition: string, offset: number): Phrase => [
    `${who} resumed ${partition} at offset ${offset}.`,
    `resume at offset ${offset}`,
  ],
  committed: (who: string, offset: number, partition: string, group: string | undefined): Phrase => [
    `${who} committed ${commitOf(offset, partition, group)}.`,
    `commit ${offset}`,
  ],
  committedLate: (offset: number, partition: string, group: string | undefined): Phrase => [
    `The broker stored its commit of ${commitOf(offset, partition, group)}.`,
    `commit ${offset}`,
  ],
  published: (who: string, ids: Ids, topic: string, outcome: string | undefined): Phrase => [
    `${who} sent ${all(ids)} to topic ${topic}${resultOf(outcome)}.`,
    `Produce ${all(ids)}`,
  ],
};
