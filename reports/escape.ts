/**
 * One escaping function per output context. Run data can contain any text, such as payloads of third-party clients or
 * fuzzed bytes. All of it must pass through one of these functions, so that it never becomes markup.
 */

/** Bidirectional control characters, which can make one text look like another. */
const directionMarks = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;
/** Matches every text that `printable` changes, and few others. */
const unusual = /[^\t\n -~\u00a0-\u061b\u2010-\u2029\u2070-\ud7ff\ue000-\ufffd]/;

/**
 * Makes invisible characters visible, so that no terminal, browser or XML parser acts on them. Control characters
 * become symbols such as `␛`, and bidirectional controls become their code points.
 */
export function printable(text: string): string {
  if (!unusual.test(text)) return text;
  return (
    text
      .replace(/\r\n/g, '\n')
      .replaceAll('\u0000', '\ufffd')
      // biome-ignore lint/suspicious/noControlCharactersInRegex: exactly these are to be found
      .replace(/[\u0001-\u0008\u000b-\u001f]/g, (control) => String.fromCharCode(0x2400 + control.charCodeAt(0)))
      .replaceAll('\u007f', '␡')
      .replace(/[\u0080-\u009f\ufffe\uffff]/g, '\ufffd')
      .replace(directionMarks, (mark) => `‹U+${mark.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}›`)
      .toWellFormed()
  );
}

export function escapeXml(text: string): string {
  return printable(text)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&#39;');
}

/** An attribute value with its quotes. They are single, because JSON has many double quotes. */
export function jsonAttribute(value: unknown): string {
  return `'${escapeXml(JSON.stringify(value)).replaceAll('&quot;', '"')}'`;
}

/** Escapes text for a Markdown paragraph, list item, heading or table cell. The result is one line. */
export function markdownText(text: string): string {
  return (
    printable(text)
      .replace(/\s+/g, ' ')
      .trim()
      .replaceAll('&', '&amp;')
      .replaceAll('<', '&lt;')
      .replaceAll('>', '&gt;')
      .replace(/[\\`*_[\]|~#$]/g, '\\$&')
      // Code hosts turn bare URLs into links.
      .replace(/:(?=\/\/)/g, '\\:')
      .replace(/\b(www)\./gi, '$1\\.')
      .replace(/(?<=[\w.+-])@(?=[\w-]+\.)/g, '\u2060@')
      .replace(/^[-+=]/, '\\$&')
      .replace(/^(\d+)([.)])(?= |$)/, '$1\\$2')
  );
}

/** Like `markdownText`, but a name or a command between backticks stays a code span. It has no markup characters. */
export function markdownProse(text: string): string {
  return markdownText(text).replace(
    /(?<![`\\])\\`((?:[A-Za-z\d .=/%-]|\\_|\(\))+)\\`(?!\\`)/g,
    (_, code: string) => `\`${code.replaceAll('\\', '')}\``,
  );
}

/** A one-line code span. Its delimiter is longer than any run of backticks in the text. */
export function markdownCode(text: string): string {
  const line = printable(text).replace(/\s+/g, ' ').trim();
  if (line === '') return '';
  const longest = Math.max(0, ...[...line.matchAll(/`+/g)].map((match) => match[0].length));
  const fence = '`'.repeat(longest + 1);
  const pad = line.startsWith('`') || line.endsWith('`') ? ' ' : '';
  return `${fence}${pad}${line}${pad}${fence}`;
}

/** A code span for a table cell, where `|` must be escaped. */
export function markdownCellCode(text: string): string {
  return markdownCode(text).replaceAll('|', '\\|');
}

/** A fenced code block. The fence is longer than any run of backticks in the text. */
export function markdownFence(text: string, language = ''): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map((match) => match[0].length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language.replace(/[^\w-]/g, '')}\n${printable(text).replace(/\n+$/, '')}\n${fence}`;
}

export function csvField(cell: string | number = ''): string {
  if (typeof cell === 'number') return String(Number.isInteger(cell) ? cell : Number(cell.toPrecision(6)));
  // A spreadsheet would run such text as a formula.
  const text = printable(cell).replace(/^[=+\-@\t\n＝＋－＠]/, "'$&");
  return /[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
