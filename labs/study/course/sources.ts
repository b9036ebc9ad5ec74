/**
 * The starters and solutions. `stages/0` is the starter, and a later stage has only the files that it changes.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Language } from '../exercises/catalog.ts';

const STAGES = fileURLToPath(new URL('./stages/', import.meta.url));

/** The whole program that solves `stage`, by file name. */
export function sourcesOf(stage: number, language: Language): Map<string, string> {
  const sources = new Map<string, string>();
  for (let each = 0; each <= stage; each++) {
    const directory = join(STAGES, String(each), language);
    for (const name of readdirSync(directory)) sources.set(name, readFileSync(join(directory, name), 'utf8'));
  }
  return sources;
}
