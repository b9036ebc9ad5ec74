/**
 * Escapes untrusted text (topic names, keys, server messages) for a terminal, so that it cannot move the cursor, change
 * colors, or hide or reverse text. Tabs and newlines are kept. Use `visibleName` to escape those too.
 */
const HIDDEN =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for.
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]|\p{Surrogate}/gu;

export function visible(text: string): string {
  return text.replace(HIDDEN, escapeOf);
}

export function visibleName(text: string): string {
  return visible(text).replace(/[\t\n]/g, escapeOf);
}

function escapeOf(character: string): string {
  const short = SHORT[character];
  if (short !== undefined) return short;
  const code = character.codePointAt(0)!;
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16).padStart(4, '0')}`;
}

const SHORT: Readonly<Record<string, string>> = { '\t': '\\t', '\n': '\\n', '\r': '\\r' };
