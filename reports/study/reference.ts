/**
 * Loads the study guide's reference pages from their Markdown tables: the glossary, the study paths, and the map of places where a
 * message can be lost, duplicated or reordered.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { QUESTIONS_DIRECTORY, tableRows } from '../content.ts';
import { type Bilingual, type Language, perLanguage } from '../language/languages.ts';
import { type Anomaly, anomalies } from '../language/words.ts';
import { loadPaths, type StudyPath } from './paths.ts';

/** One row of the map. The texts are Markdown. */
export type Danger = {
  readonly place: string;
  readonly anomaly: Anomaly;
  readonly what: string;
  readonly fix: string;
  /** The id of the question that explains it. */
  readonly question: string;
};

type DangerMap = { readonly title: string; readonly lead: string; readonly dangers: readonly Danger[] };
type Term = { readonly name: Bilingual; readonly meaning: Bilingual };
export type Reference = {
  readonly maps: Readonly<Record<Language, DangerMap>>;
  readonly terms: readonly Term[];
  /** Lists of words with the same meaning, in both languages. The search treats them as one. */
  readonly synonyms?: readonly (readonly string[])[];
  readonly paths: readonly StudyPath[];
};

function loadMap(language: Language, directory: string = QUESTIONS_DIRECTORY): DangerMap {
  const origin = `text.map.${language}.md`;
  const text = readFileSync(join(directory, origin), 'utf8');
  const [title = '', lead = ''] = text.split(/\r?\n/).filter((line) => line.trim() !== '');
  const dangers = tableRows(text, origin, 5).map(([place, name, what, fix, question]): Danger => {
    const anomaly = anomalies.find((each) => each === name);
    if (anomaly === undefined)
      throw new Error(`${origin}: unknown anomaly "${name}"; allowed: ${anomalies.join(', ')}`);
    return { place: place!, anomaly, what: what!, fix: fix!, question: question! };
  });
  return { title: title.replace(/^#\s+/, ''), lead, dangers };
}

function loadTerms(directory: string = QUESTIONS_DIRECTORY): Term[] {
  const rows = tableRows(readFileSync(join(directory, 'text.terms.md'), 'utf8'), 'text.terms.md', 4);
  return rows.map(([en, zh, meaning, meaningZh]) => ({
    name: { en: en!, zh: zh! },
    meaning: { en: meaning!, zh: meaningZh! },
  }));
}

/** The list items of the glossary. */
function loadSynonyms(directory: string = QUESTIONS_DIRECTORY): string[][] {
  const items = readFileSync(join(directory, 'text.terms.md'), 'utf8').matchAll(/^- (.+)/gm);
  return [...items].map(([, words]) => words!.trim().split(/,\s*/));
}

export function loadReference(): Reference {
  return {
    maps: perLanguage((language) => loadMap(language)),
    terms: loadTerms(),
    synonyms: loadSynonyms(),
    paths: loadPaths(),
  };
}
