/**
 * Recognizes mqlab's own wording. A password such as `consumer` also occurs there, where a mask would damage the
 * sentence and give the password away.
 *
 * The phrases are the fixed parts of the string literals in the engine. A checkout reads them from its sources, and the
 * package has them in a file. Invariant: a word is recognized only together with its neighbors in such a phrase.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../attempt.ts';
import type { Span } from './words.ts';

/** Relative to the root of the package. */
export const SHIPPED_PHRASES = 'labs/check/service/secrets/phrases.txt';
const CONTEXT_CHARACTERS = 16;
/** A string, or the part of a template between its placeholders. */
const LITERAL = /'([^'\n]*)'|"([^"\n]*)"|[`}]([^`{}\n]*(?:(?<!\$)\{[\w.]+\}[^`{}\n]*)*)(?:`|\$\{)/g;
const COMMENT = /^\s*(\/\/|\/?\*).*/gm;

let phrases: readonly string[] | undefined;

export function isOwnWording(text: string, [start, end]: Span): boolean {
  phrases ??=
    attempt(() => readFileSync(join(import.meta.dirname, 'phrases.txt'), 'utf8').split('\n')) ??
    attempt(phrasesInSources) ??
    [];
  const word = text.slice(start, end);
  return phrases.some((phrase) => {
    for (let at = phrase.indexOf(word); at >= 0; at = phrase.indexOf(word, at + 1)) {
      const before = phrase.slice(Math.max(0, at - CONTEXT_CHARACTERS), at);
      const after = phrase.slice(at + word.length, at + word.length + CONTEXT_CHARACTERS);
      if (/\p{L}|--/u.test(before + after) && text.endsWith(before, start) && text.startsWith(after, end)) return true;
    }
    return false;
  });
}

export function phrasesInSources(): string[] {
  const root = join(import.meta.dirname, '..');
  const literals = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !/\b(test|simulation)\b/.test(path))
    .flatMap((path) => [...readFileSync(join(root, path), 'utf8').replace(COMMENT, '').matchAll(LITERAL)])
    .flatMap(([, ...parts]) => parts.join('').split('\\n'));
  return [...new Set(literals)].filter((each) => /[ -]/.test(each) && !/\.ts$/.test(each)).sort();
}
