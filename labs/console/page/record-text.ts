/** Formats record keys and values for display. */
export const HEX_COLUMNS = 16;

/**
 * Indents JSON and returns other text unchanged. It preserves each token, because `JSON.parse` would round large
 * numbers.
 */
export function prettyJson(text: string): string {
  const start = text.trimStart()[0];
  if (start !== '{' && start !== '[') return text;
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let result = '';
  let depth = 0;
  const line = (): string => `\n${'  '.repeat(depth)}`;
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g) ?? [];
  for (const [at, token] of tokens.entries()) {
    const isEmpty = /^[}\]]$/.test(token) && /^[{[]$/.test(tokens[at - 1] ?? '');
    if (/^[}\]]$/.test(token)) {
      depth--;
      result += isEmpty ? token : line() + token;
    } else if (/^[{[]$/.test(token)) {
      depth++;
      result += /^[}\]]$/.test(tokens[at + 1] ?? '') ? token : token + line();
    } else result += token === ',' ? `,${line()}` : token === ':' ? ': ' : token;
  }
  return result;
}

export const hexOf = (bytes: Uint8Array): string =>
  [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');

/** Each line has the offset, the bytes in hex, and the printable characters. */
export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_COLUMNS) {
    const row = bytes.slice(at, at + HEX_COLUMNS);
    const letters = [...row].map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hexOf(row).padEnd(HEX_COLUMNS * 3)} ${letters}`);
  }
  return lines.join('\n');
}
