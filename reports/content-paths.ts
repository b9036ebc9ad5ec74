/**
 * Default locations of the content that this package renders. The package imports no content. Its manifest names the
 * directories under `config.content`, so that `loadQuestions()` and `renderReports()` work without arguments.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

type Manifest = { readonly config: { readonly content: Readonly<Record<'questions' | 'playground', string>> } };

const manifestUrl = new URL('./package.json', import.meta.url);
const { content } = (JSON.parse(readFileSync(manifestUrl, 'utf8')) as Manifest).config;

export const QUESTIONS_DIRECTORY = fileURLToPath(new URL(content.questions, manifestUrl));
export const PLAYGROUND_DIRECTORY = fileURLToPath(new URL(content.playground, manifestUrl));
