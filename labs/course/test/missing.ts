import { skipped } from '../../../core/test/foreign/harness.ts';
import { WORDS } from '../../exercises/words.ts';
import { withGrader } from './attempt.ts';

export type Ported = 'python' | 'java';

export const MISSING = { python: WORDS.en.missing.python39, java: WORDS.en.missing.jdk };

/** Whether the toolchain is not installed. It then prints what to install. */
export async function isMissing(language: Ported): Promise<boolean> {
  return withGrader({ stage: 0, language }, async () => false).catch((error: Error) => {
    if (error.message !== MISSING[language]) throw error;
    return skipped(`the course in ${language}`, error.message);
  });
}
