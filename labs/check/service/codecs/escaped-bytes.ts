/** Writes a binary message as text, so that `mqlab.yaml` can hold it. */

/** The `--encode` command that turns the text back into bytes. Without a POSIX shell, mqlab does that itself. */
export const UNESCAPE = 'printf %b "$(cat)"';

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

export function escapedBytes(bytes: Buffer): string {
  return bytes
    .toString('latin1')
    .replace(/[^\w .,:;/@-]/g, (each) => `\\0${each.charCodeAt(0).toString(8).padStart(3, '0')}`);
}

/** What `UNESCAPE` prints. */
export function unescapedBytes(text: string): Buffer {
  const escaped = Buffer.from(text.replace(/\n+$/, '')).toString('latin1');
  const plain = escaped.replace(/\\(?:0([0-7]{0,3})|([abfnrtv\\]))/g, (_, octal?: string, letter = '') =>
    octal === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(`0${octal}`, 8)),
  );
  return Buffer.from(plain, 'latin1');
}
