import { skipped } from '../../../../core/test/foreign/harness.ts';
import { WORDS } from '../../exercises/words.ts';
import { withGrader } from './attempt.ts';

export type Ported = 'python' | 'java';

/** The advice depends on the package managers that are on the PATH at the time of the call. */
export const adviceFor = (language: Ported): string => WORDS.en.missing[language === 'java' ? 'jdk' : 'python39'];

/** Whether the toolchain is not installed. It then prints what to install. */
export async function isMissing(language: Ported): Promise<boolean> {
  return withGrader({ stage: 0, language }, async () => false).catch((error: Error) => {
    if (error.message !== adviceFor(language)) throw error;
    return skipped(`the course in ${language}`, error.message);
  });
}
