/** The choice of languages and the output that `mqlab exercise` and `mqlab course` share. */

import { fields, paragraph } from '@mqlab/core/cli/kit/layout.ts';
import { say } from '@mqlab/core/cli/kit/output.ts';
import { oneOf, UsageError } from '@mqlab/core/support/usage-error.ts';
import { LANGUAGES } from '../study/exercises/catalog.ts';
import { LANGS, type Lang } from '../study/exercises/text.ts';
import { WORDS } from '../study/exercises/words.ts';

export function langOf({ lang }: { readonly lang?: string }, fallback: Lang): Lang {
  if (LANGUAGES.some((each) => each === lang))
    throw new UsageError(`--lang is one of ${LANGS.join(', ')}. For the program, use --language ${lang}`);
  return oneOf('--lang', lang ?? fallback, LANGS);
}

export function languageOf<const T extends string>(language: string | undefined, allowed: readonly T[]): T {
  if (language === undefined) throw new UsageError(`--language is required: one of ${allowed.join(', ')}`);
  if (LANGS.some((each) => each === language))
    throw new UsageError(`--language is one of ${allowed.join(', ')}. For the text, use --lang ${language}`);
  return oneOf('--language', language, allowed);
}

export function print(...blocks: readonly string[]): void {
  say(blocks.join('\n\n'));
}

/** Prints one hint more than before, and returns how many that is. */
export function printHints(hints: readonly string[], before: number, solutionCommand: string, lang: Lang): number {
  const words = WORDS[lang];
  const shown = hints.slice(0, before + 1);
  print(
    ...shown.map((text, at) => `${words.hintOf(at + 1, hints.length)}\n${paragraph(text, '  ')}`),
    ...(shown.length < hints.length ? [] : [`${words.lastHint}\n${fields([[words.solution, solutionCommand]])}`]),
  );
  return shown.length;
}
