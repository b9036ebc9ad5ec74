/** Tells words and numbers from random text, by their letters alone. */

import { BROKER_NAMES } from '../broker-terms.ts';

export type Span = readonly [start: number, end: number];

/** After each letter, those that commonly follow it in technical English. More than half of all pairs are missing. */
const FOLLOWERS =
  'abcdfgiklmnprstuvwxy baeilorsuy cacehiklorstu dabdegilorsu eabcdefgilmnopqrstuvwxy faefilortuy gaeghilnorsu ' +
  'haeiortu iabcdefglmnoprstvxz jeou kaeins ladeilostuy mabeimopqsu nacdefgiklnostuv oabcdfgiklmnoprstuvwx ' +
  'paehiloprstu qlu rabcdegiklmnoprstuvy sacehiklopqstuwy tacehilorstuy uabcdegilmnoprst vaeio waehilnors xceipt ' +
  'ymnpst zaei';
const COMMON_PAIRS = new Set(FOLLOWERS.split(' ').flatMap(([first, ...next]) => next.map((each) => first + each)));
const TOKEN = /[\p{L}\p{N}]+/gu;
/** The parts of `maxPollMs`, `HTTPClient` and `utf8`. */
const PIECE = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+|./gu;
const COMPOUND = /^(?=.{6})([A-Z]?[a-z]{2,}([A-Z][a-z]+|[A-Z]{2,4}(?![a-z]))*|[A-Z]+)\d*$/;
/** The abbreviations of the field have rare pairs, and are joined to other words, as in `rabbitmqctl`. */
const JARGON = new RegExp(`${BROKER_NAMES.join('|')}|ctl$|^[a-z]{0,2}sql|mqtt|jdbc|grpc|smtp|http`, 'i');
const RARE_PAIRS_MAX = 2;
const SHORT_PIECES_MAX = 2;
/** A token of this length has too few letters to tell, and may be an abbreviation. */
const ABBREVIATION_CHARACTERS_MAX = 5;
const DIGITS_MAX = 11;
/** More letters in a row are usually several words. */
export const WORD_LETTERS_MAX = 11;

export function spansOf(text: string, pattern: RegExp): Span[] {
  return [...text.matchAll(pattern)].map(({ 0: found, index }) => [index, index + found.length]);
}

export function shifted(spans: readonly Span[], by: number): Span[] {
  return spans.map(([start, end]) => [start + by, end + by]);
}

/** In order, and with those that overlap or touch made one. */
export function joined(spans: readonly Span[]): Span[] {
  const result: [number, number][] = [];
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    const last = result.at(-1);
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
    else result.push([start, end]);
  }
  return result;
}

/** The runs of letters and digits. */
export function tokensOf(text: string): string[] {
  return text.match(TOKEN) ?? [];
}

/** Whether a token is neither a number nor made of words, as `s3cr3t`, `9f86d081` and `xkqjzvbn` are. */
export function isRandom(token: string): boolean {
  if (/^\d+$/.test(token)) return token.length > DIGITS_MAX && !token.endsWith('0000');
  if (token.length <= ABBREVIATION_CHARACTERS_MAX || /^[a-z]{6,7}$/.test(token)) return false;
  if (/\d{6}/.test(token) && !/^\d+[a-z]{2,}$/.test(token)) return true;
  const pieces = token.match(PIECE)!;
  const short = pieces.filter((piece) => !/^[a-z]{3}/i.test(piece)).length;
  const rare = pieces.reduce((sum, piece) => sum + rarePairsIn(piece), 0);
  const isCamelCase = /^[a-z]+$/i.test(token) && short <= pieces.length / 3;
  if (isCamelCase) return rare > Math.max(RARE_PAIRS_MAX, token.length / 10);
  return short + rare > SHORT_PIECES_MAX + (/^v\d/.test(token) ? 1 : 0);
}

/** Whether less than half of a text's letters and digits are in words and numbers. */
export function isNoise(text: string): boolean {
  const tokens = tokensOf(text);
  const isReadable = (token: string): boolean =>
    /^\d{2,}$/.test(token) ? !isRandom(token) : isWord(token) || (COMPOUND.test(token) && !isRandom(token));
  return 2 * tokens.filter(isReadable).join('').length <= tokens.join('').length;
}

/** Whether a text that is not made of words is a key, rather than a pattern, a format or another language. */
export function isToken(text: string): boolean {
  if (text.match(/[a-z\d]{10,}/gi)?.some(isRandom)) return true;
  return /^[!-~]{8,}$/.test(text) && isNoise(text) && [/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(text));
}

/** The words of four or more letters. They also occur in text that has nothing to do with a secret. */
export function wordsIn(text: string): Span[] {
  return spansOf(text, TOKEN).filter(
    ([start, end]) => end - start >= 4 && end - start <= WORD_LETTERS_MAX && isWord(text.slice(start, end)),
  );
}

/** Its runs of letters. `analyticspass` has two, as `analytics-pass` does. */
export function partsOfPassword(password: string): string[] {
  return (password.match(/[a-z]+/gi) ?? []).flatMap((run) => [run, ...run.split(/(pass(?:word|wd)?|pwd|secret)$/i)]);
}

function isWord(token: string): boolean {
  return (
    /^([A-Z]?[a-z]+|[A-Z]+)$/.test(token) && token.length > 1 && rarePairsIn(token) <= Math.floor(token.length / 4)
  );
}

function rarePairsIn(piece: string): number {
  const letters = piece.toLowerCase();
  if (!/^[a-z]+$/.test(letters)) return 0;
  return letters
    .split(JARGON)
    .flatMap((part) => [...part].filter((_, at) => at > 0 && !COMMON_PAIRS.has(part.slice(at - 1, at + 1)))).length;
}
