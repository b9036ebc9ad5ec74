/** One record of a file: its fields by name, and the line on which it starts. */
export interface Row {
  readonly line: number;
  readonly fields: Readonly<Record<string, unknown>>;
  /** All fields as one line of JSON. */
  readonly text: string;
  /** The record as the file spells it, without the line breaks and indentation of a JSON document. */
  readonly source: string;
}

export const RECORD_CHARACTERS_MAX = 1024 * 1024;
