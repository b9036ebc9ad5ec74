/**
 * The target of old deep imports whose modules moved to `@mqlab/labs`. It provides their data. The classes that
 * built the playground's DOM were internal, and the preact components in `labs/study/playground/page` replace them.
 */
import { vocabularyOf } from './language/vocabulary.ts';
import { loadPlayground } from './page/playground-html.ts';
import { phrasesOf } from './story/phrases.ts';

export type { Challenge, Situation } from './page/playground-html.ts';

/** @deprecated Use `loadPlayground()`. */
export const { situations, challenges } = loadPlayground();
/** @deprecated Use `phrasesOf('en')`. */
export const english = phrasesOf('en');
/** @deprecated Use `phrasesOf('zh')`. */
export const chinese = phrasesOf('zh');
/** @deprecated Use `vocabularyOf`. */
export const clusterWordsOf = vocabularyOf;
