/** The console's strings. Names, keys and values from the cluster are never translated. */
import { wordsHook } from '@mqlab/reports/cluster-view/language-context.ts';
import { defineWords } from '@mqlab/reports/language/vocabulary.ts';
import { en } from './words.en.ts';
import { zh } from './words.zh.ts';

export const wordsOf = defineWords({ en, zh });
export const useWords = wordsHook(wordsOf);
export type Words = ReturnType<typeof wordsOf>;
