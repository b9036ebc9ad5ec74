/**
 * Recognizes mqlab's own wording. A password such as `consumer` also occurs there, where a mask would damage the
 * sentence and give the password away.
 *
 * The phrases are the fixed parts of the string literals in the engine. A checkout reads them from its sources, and the
 * package has them in a file.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { BROKER_NAMES } from '../broker-terms.ts';
import type { Span } from './words.ts';

/** Relative to the root of the package. */
export const SHIPPED_PHRASES = 'labs/check/service/secrets/phrases.txt';
const COMMANDS = '../../cli';
const CONTEXT_CHARACTERS = 16;
/** A string, or the part of a template between its placeholders. */
const LITERAL = /'([^'\n]*)'|"([^"\n]*)"|[`}]([^`{}\n]*(?:(?<!\$)\{[\w.]+\}[^`{}\n]*)*)(?:`|\$\{)/g;
const COMMENT = /^\s*(\/\/|\/?\*).*/gm;

let phrases: readonly string[] | undefined;

function phrasesWith(word: string): string[] {
  phrases ??=
    attempt(() => readFileSync(join(import.meta.dirname, 'phrases.txt'), 'utf8').split('\n')) ??
    attempt(phrasesInSources) ??
    [];
  return phrases.filter((phrase) => phrase.includes(word));
}

/** Whether mqlab can print this part of a text by itself, in any sentence. */
export function isOwnWord(text: string, span: Span): boolean {
  return phrasesWith(text.slice(...span).replace(/^\W|\W$/g, '')).length > 0;
}

/** Whether it also has its neighbors from such a sentence, is a unit, or is part of a name such as `spring.kafka.consumer`. */
export function isOwnWording(text: string, [start, end]: Span): boolean {
  const word = text.slice(start, end);
  const isInName = /[a-z][._-]$/i.test(text.slice(0, start).slice(-2)) && /^[._-][a-z]/i.test(text.slice(end, end + 2));
  if (BROKER_NAMES.includes(word)) return true;
  const isUnit = /(^|[ +])\d+ $/.test(text.slice(0, start).slice(-12)) && /^($| for )/.test(text.slice(end));
  return phrasesWith(word).some((phrase) => {
    if (isInName || isUnit) return true;
    if (!/[ -]/.test(phrase)) return false;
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
  const commands = readdirSync(join(root, COMMANDS)).flatMap((name) =>
    /^check/.test(name) ? join(COMMANDS, name) : [],
  );
  const paths = [...readdirSync(root, { recursive: true, encoding: 'utf8' }), ...commands].filter(
    (path) => path.endsWith('.ts') && !/\b(test|simulation)\b/.test(path),
  );
  const literals = paths
    .flatMap((path) => [...readFileSync(join(root, path), 'utf8').replace(COMMENT, '').matchAll(LITERAL)])
    .flatMap(([, ...parts]) => parts.join('').split('\\n'));
  // The name of a fault may be only a key, and the name of its file.
  return [...new Set([...literals, ...paths.map((path) => basename(path, '.ts'))])]
    .filter((each) => /\w/.test(each) && !/\.ts$/.test(each))
    .sort();
}
