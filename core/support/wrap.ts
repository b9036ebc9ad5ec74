/** Measures, pads and wraps text for a terminal. A Chinese character is two columns wide. */

const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97f\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{1f300}-\u{1f64f}\u{1f680}-\u{1f6ff}\u{1f900}-\u{1f9ff}\u{20000}-\u{3fffd}]/u;
const ZERO = /[\p{Mn}\p{Me}\u200c\u200d]/u;
const PLAIN = /^[ -~]*$/;

/** Returns the display width in terminal columns. */
export function widthOf(text: string): number {
  if (PLAIN.test(text)) return text.length;
  let width = 0;
  for (const character of text) width += ZERO.test(character) ? 0 : WIDE.test(character) ? 2 : 1;
  return width;
}

export function padded(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - widthOf(text)));
}

/** A line may end after a word or a Chinese character, but not before punctuation or at a no-break space. */
const UNBREAKABLE =
  /[（“]*(?:\p{Script=Han}|(?:[^\s\p{Script=Han}（“，。；：、？）]|\u00a0)+|\S)[，。；：、？）”]*\s*/gu;

/** Returns at least one line. A word that is longer than `width` gets a line of its own. */
export function wrapped(text: string, width: number): string[] {
  const lines = [''];
  for (const [piece] of text.matchAll(UNBREAKABLE)) {
    const line = lines.at(-1)!;
    if (line !== '' && widthOf(line + piece.trimEnd()) > width) lines.push(piece);
    else lines[lines.length - 1] = line + piece;
  }
  return lines.map((line) => line.trimEnd());
}

/** Wraps text. The first line starts with `prefix`, and the others are indented as far. */
export function wrap(text: string, prefix = '', width = 80): string {
  const indent = ' '.repeat(widthOf(prefix));
  return prefix + wrapped(text, width - indent.length).join(`\n${indent}`);
}
