/** Provides the reader's language to preact components. */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Language } from '../language/languages.ts';

export const LanguageContext = createContext<Language>('en');

/** Returns a hook that gives the strings of a `defineWords` table in the current language. */
export function wordsHook<Words>(wordsOf: (language: Language) => Words): () => Words {
  return function useWords() {
    return wordsOf(useContext(LanguageContext));
  };
}
