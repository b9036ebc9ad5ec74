/** The parts that every section of the answer is made from. */

import type { Forecast } from '../forecast.ts';
import { nameOf, type Partition } from '../model/backlog.ts';
import type { Note } from '../situation.ts';
import type { Words } from './words.en.ts';

/** A label with its paragraphs. */
export type Fact = readonly [label: string, ...paragraphs: string[]];

/** Chinese has a space after a list of names, but not after the count that ends a shortened one. */
const spaced = (text: string): string => text.replace(/(?<= 等 [\d,]+ 个) (?=\p{Script=Han})/gu, '');

export function sentences(words: Words, ...parts: readonly (string | false | null | undefined)[]): string {
  return spaced(parts.filter(Boolean).join(words.space));
}

export function partitionText({ sampled }: Forecast, partition: Partition, words: Words): string {
  return sampled === null ? words.partition(partition.index) : nameOf(partition);
}

export const noteText = ({ kind, names = [], value = 0 }: Note, words: Words): string =>
  spaced(words.notes[kind](words.list(names), value));
