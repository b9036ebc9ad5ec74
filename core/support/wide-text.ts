/** Measures and wraps text that may contain Chinese, for a terminal. */
import { widthOf } from './visible.ts';

/** A line may end after a word or a Chinese character, but not before punctuation. */
const UNBREAKABLE = /[（“]*(?:\p{Script=Han}|[^\s\p{Script=Han}（“，。；：、？）]+|\S)[，。；：、？）”]*\s*/gu;

/** A word that is longer than `width` gets a line of its own. */
export function wrapped(text: string, width: number): string[] {
  const lines = [''];
  for (const [piece] of text.matchAll(UNBREAKABLE)) {
    const line = lines.at(-1)!;
    if (line !== '' && widthOf(line + piece.trimEnd()) > width) lines.push(piece);
    else lines[lines.length - 1] = line + piece;
  }
  return lines.map((line) => line.trimEnd());
}

export function padded(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - widthOf(text)));
}
