/**
 * What a power failure leaves of a file. The simulated disk tears random pages, which rarely splits a small record, and
 * each attempt costs a process start. Here the plan chooses the damage.
 *
 * Invariant: the prefix that the durable and the written contents share is never changed.
 */
import type { Random } from '@mqlab/core/ports/random.ts';
import type { Crash } from '../plans/plan.ts';
import { RECORD_PATTERN } from './timeline.ts';

export function sharedPrefixBytes(durable: Buffer, written: Buffer): number {
  let at = 0;
  while (at < durable.length && durable[at] === written[at]) at++;
  return at;
}

export function tear(durable: Buffer, written: Buffer, { power, percent = 50 }: Crash, random: Random): Buffer {
  if (power === 'lost') return durable;
  const bytes = Buffer.from(written);
  const flushed = sharedPrefixBytes(durable, written);
  const tail = bytes.subarray(flushed);
  if (tail.length === 0) return bytes;
  const indexIn = (length: number): number => Math.floor(((length - 1) * percent) / 100);
  const at = indexIn(tail.length);
  const text = tail.toString('latin1');
  const flipOneOf = (positions: readonly number[], mask: number): void => {
    tail[positions[indexIn(positions.length)] ?? at]! ^= mask;
  };
  switch (power) {
    case 'cut':
      return bytes.subarray(0, flushed + Math.max(at, 1));
    case 'zeros':
      tail.fill(0, at);
      break;
    case 'hole':
      tail.fill(0, 0, at + 1);
      break;
    case 'noise':
      tail.set(random.bytes(tail.length - at), at);
      break;
    // These keep a letter a letter and a digit a digit, so that only a checksum notices.
    case 'flip-record': {
      const records = [...text.matchAll(RECORD_PATTERN)].map((match) => match.index + match[1]!.length + 1);
      flipOneOf(records, records.length > 0 ? 0x20 : 1);
      break;
    }
    case 'flip-header': {
      const headers = text.replace(RECORD_PATTERN, (record) => ' '.repeat(record.length));
      flipOneOf(
        [...headers.matchAll(/\d|[^\n -~]/g)].map(({ index }) => index),
        1,
      );
    }
  }
  return bytes;
}
