/** Loads the sentences that stories are narrated with from `text.phrases.md` in the questions directory. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY, tableRows } from '../content.ts';
import { type Language, perLanguage } from '../language/languages.ts';

export const PHRASES_FILE = 'text.phrases.md';

export type Phrases = {
  /** Matched against `LABEL: RESPONSE` of a step. The first match wins. */
  readonly labels: readonly (readonly [pattern: RegExp, words: string])[];
  /** By step kind (`commit`), kind and outcome (`commit: fail`), or fault (`crash-app`). */
  readonly kinds: Readonly<Record<string, string>>;
  /** By anomaly. Keys that start with `held` are for runs without a violation. */
  readonly outcomes: Readonly<Record<string, string>>;
  /** The names of processes, external systems and records. */
  readonly names: Readonly<Record<string, string>>;
};

let cached: Record<Language, Phrases> | undefined;

export function phrasesOf(language: Language): Phrases {
  cached ??= load();
  return cached[language];
}

function load(): Record<Language, Phrases> {
  const sections = readFileSync(join(QUESTIONS_DIRECTORY, PHRASES_FILE), 'utf8').split(/^## /m);
  return perLanguage((language) => {
    const table = (heading: string): [string, string][] =>
      tableRows(sections.find((section) => section.startsWith(heading)) ?? '', PHRASES_FILE, 3).map(([key, en, zh]) => {
        const words = { en, zh }[language]!;
        return [key!.replace(/^`|`$/g, ''), words === '–' ? '' : words];
      });
    return {
      labels: table('Labels').map(([pattern, words]) => [new RegExp(`^${pattern}$`), words]),
      kinds: Object.fromEntries(table('Kinds')),
      outcomes: Object.fromEntries(table('Outcomes')),
      names: Object.fromEntries(table('Names')),
    };
  });
}
