// The recorded results of `npm run corpus -- --quick`. They show changes that a row's expected verdict does not.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CorpusResult } from './corpus.ts';

const FILE = join(import.meta.dirname, 'reference.tsv');
const COLUMNS = ['service', 'verdict', 'violations', 'causes', 'warnings', 'effects', 'kinds of fault'];

function fieldsOf({ name, verdict, violations, warnings = [], effects = [], runs = [] }: CorpusResult): string[] {
  const list = (texts: readonly string[]): string => [...new Set(texts)].sort().join(', ') || '-';
  // Where a search stops after a violation depends on timing.
  const tried = runs.filter(({ outcome }) => verdict === 'pass' && outcome !== 'untried');
  return [
    ...[name, verdict, list(violations.map(({ kind }) => kind)), list(violations.map(({ causeId }) => causeId))],
    ...[list(warnings.map(({ kind }) => kind)), list(effects.map((each) => each.name))],
    list(tried.map(({ kind }) => kind)),
  ];
}

function readReference(): Map<string, string[]> {
  const rows = readFileSync(FILE, 'utf8').trimEnd().split('\n').slice(1);
  return new Map(rows.map((line) => line.split('\t')).map((fields) => [fields[0]!, fields]));
}

export function recordedNames(): string[] {
  return [...readReference().keys()];
}

/** One line for each field that is not as recorded. */
export function differencesOf(results: readonly CorpusResult[]): string[] {
  const reference = readReference();
  return results.map(fieldsOf).flatMap((fields) => {
    const recorded = reference.get(fields[0]!);
    if (recorded === undefined) return `${fields[0]}: not recorded`;
    return fields.flatMap((now, at) =>
      now === recorded[at] ? [] : `${fields[0]}, ${COLUMNS[at]}: ${now} (recorded: ${recorded[at]})`,
    );
  });
}

/** Replaces the rows of the results that are as expected. */
export function record(results: readonly CorpusResult[]): void {
  const reference = readReference();
  for (const each of results) if (each.asExpected) reference.set(each.name, fieldsOf(each));
  const rows = [...reference.keys()].sort().map((name) => reference.get(name)!);
  writeFileSync(FILE, `${[COLUMNS, ...rows].map((fields) => fields.join('\t')).join('\n')}\n`);
}
