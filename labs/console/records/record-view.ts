/** A key, value or header for display. Text is decoded, binary data is Base64, and long data is truncated. */
export interface BytesView {
  /** The size before truncation. */
  readonly bytes: number;
  /** Set if the data is UTF-8 without control characters other than line breaks and tabs. */
  readonly text?: string;
  /** Set otherwise. */
  readonly base64?: string;
  readonly isCut: boolean;
}

export interface RecordView {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: BytesView | null;
  readonly value: BytesView | null;
  readonly headers: readonly { readonly name: string; readonly value: BytesView | null }[];
}

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const NO_TEXT = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;
/** Truncation leaves at most three bytes of a multi-byte character. */
const CHARACTER_BYTES_MAX = 3;

export function bytesView(all: Buffer | null, bytesMax: number): BytesView | null {
  if (all === null) return null;
  const isCut = all.length > bytesMax;
  const shown = isCut ? all.subarray(0, bytesMax) : all;
  const text = textOf(shown, isCut);
  return { bytes: all.length, isCut, ...(text === null ? { base64: shown.toString('base64') } : { text }) };
}

function textOf(bytes: Buffer, isCut: boolean): string | null {
  for (let less = 0; less <= (isCut ? CHARACTER_BYTES_MAX : 0); less++) {
    try {
      const text = UTF8.decode(bytes.subarray(0, bytes.length - less));
      return NO_TEXT.test(text) ? null : text;
    } catch {
      // Truncation may have split the last character.
    }
  }
  return null;
}
