import type { Language } from '@mqlab/reports/language/languages.ts';
import { BROKERS } from '../brokers/list.ts';
import { PHRASES } from '../phrases/phrases.ts';
import type { StoryLine } from '../result.ts';

/** The participants of a story, from left to right: where messages come from, the instances, and what they call. */
export function lanesOf(story: readonly StoryLine[], lang: Language = 'en'): string[] {
  const names = new Set(story.flatMap(({ from, to = '' }) => [from, to]));
  const sources = [...BROKERS.map(({ name }) => name), PHRASES[lang].grammar.caller];
  const rank = (name: string): number => (sources.includes(name) ? 0 : / \d+$/.test(name) ? 1 : 2);
  return [...names].filter((name) => name !== '').sort((a, b) => rank(a) - rank(b));
}
