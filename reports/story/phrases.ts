/** Loads the sentences that stories are narrated with from `text.phrases.md` in the questions directory. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY, tableRows } from '../content.ts';
import { type Language, perLanguage } from '../language/languages.ts';

const PHRASES_FILE = 'text.phrases.md';

export type Phrases = {
  /** Matched against `LABEL: RESPONSE` of a step. The first match wins. */
  readonly labels: readonly (readonly [pattern: RegExp, words: string])[];
  /** By step kind (`commit`), kind and outcome (`commit: fail`), or fault (`crash-app`). */
  readonly kinds: Readonly<Record<string, string>>;
  /** By anomaly. Keys that start with `held` are for runs without a violation. */
  readonly outcomes: Readonly<Record<string, string>>;
  /** The names of processes, external systems and records. */
  readonly names: Readonly<Record<string, string>>;
  /** The names and sentences of particular scenarios. `scenarios` are patterns of `LAB/ID`. */
  readonly own: readonly { readonly scenarios: readonly string[]; readonly pattern: string; readonly words: string }[];
};

let cached: Record<Language, Phrases> | undefined;

export function phrasesOf(language: Language): Phrases {
  cached ??= load();
  return cached[language];
}

function load(): Record<Language, Phrases> {
  const sections = readFileSync(join(QUESTIONS_DIRECTORY, PHRASES_FILE), 'utf8').split(/^## /m);
  return perLanguage((language) => {
    const rows = (heading: string, keys: number): string[][] =>
      tableRows(sections.find((each) => each.startsWith(heading)) ?? '', PHRASES_FILE, keys + 2).map((cells) => {
        const words = cells[keys + { en: 0, zh: 1 }[language]]!;
        return [...cells.slice(0, keys).map((key) => key.replace(/^`|`$/g, '')), words === '–' ? '' : words];
      });
    const table = (heading: string): [string, string][] => rows(heading, 1) as [string, string][];
    return {
      labels: table('Labels').map(([pattern, words]) => [new RegExp(`^${pattern}$`), words]),
      kinds: Object.fromEntries(table('Kinds')),
      outcomes: Object.fromEntries(table('Outcomes')),
      names: Object.fromEntries(table('Names')),
      own: rows('Scenarios', 2).map(([ids, pattern, words]) => ({
        scenarios: ids!.split(' '),
        pattern: pattern!,
        words: words!,
      })),
    };
  });
}
