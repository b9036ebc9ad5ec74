/** Histories of real checks, each with the result that it must give. `keep.ts` adds one. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { adviceIn } from '../../report/advice.ts';
import { parseHistory } from '../format.ts';
import { judgeAgain } from '../judge-again.ts';
import type { SavedHistory } from '../saved-history.ts';

export const DIRECTORY = join(import.meta.dirname, 'histories');

export type Kept = SavedHistory & { readonly expected: string };

export function kept(name: string): Kept {
  return parseHistory(readFileSync(join(DIRECTORY, `${name}.json`), 'utf8'), name) as Kept;
}

/** The verdict, then the kind, cause and advice of each violation, then the warnings. */
export function resultOf(saved: SavedHistory): string {
  const { verdict, violations, warnings } = judgeAgain(saved);
  return [
    verdict,
    ...violations.map(({ kind, causeId, fix }) => `${kind} by ${causeId} with ${adviceIn(fix) ?? 'general'} advice`),
    ...warnings.map(({ kind }) => `warning ${kind}`),
  ].join(', ');
}
