/** The contents of the records that a run produces. */
import type { Random } from '@mqlab/core/ports/random.ts';
import type { StepOf } from '../plans/plan.ts';

export type TextKind = StepOf<'produce'>['text'];

const LETTERS = Buffer.from('abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ');
/** What formats use to separate, quote, escape or pad, and what takes several bytes. */
const AWKWARD = [...'\n\r \t\0"\\,|\u001e\u0085\u2028\ufeff订🙂', '\\n', '\r\n', '%0A:;=#'];
const BARE = ['', '\n', ' ', '\0', '0', 'null', '[]'];

/**
 * Bare and identical records can be told apart only by their acknowledged offsets, so plans send them without faults.
 *
 * @param at Selects among the awkward and the bare texts.
 * @returns The text, and the size below which no encoding can store it.
 */
export function recordText(
  name: string,
  kind: TextKind,
  at: number,
  random: Random,
): { text: string; bytesMin: number } {
  if (kind === 'bare') return { text: BARE[at % BARE.length]!, bytesMin: 0 };
  if (kind === 'identical') return { text: 'one coffee', bytesMin: 0 };
  const letters = random.bytes(kind === 'large' ? 99_990 : kind === 'sized' ? 199 - name.length : 16);
  for (let index = 0; index < letters.length; index++) letters[index] = LETTERS[letters[index]! % LETTERS.length]!;
  const edge = kind === 'awkward' ? AWKWARD[at % AWKWARD.length] : '';
  return { text: `${edge}${name}-${letters}${edge}${edge}`, bytesMin: letters.length / 2 };
}
