/** Counts words. Five Chinese characters count as three words, because they take about as long to say. */
const chinese = /[\p{Script=Han}]/gu;
const wordsPerCharacter = 3 / 5;

export function countWords(text: string): number {
  const characters = text.match(chinese)?.length ?? 0;
  const others = text.replace(chinese, ' ').match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}'’.,:/=_-]*/gu)?.length ?? 0;
  return Math.round(characters * wordsPerCharacter) + others;
}
