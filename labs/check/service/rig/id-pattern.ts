/** Finds ids in text. The cost depends on the number of forms that the ids have, not on the number of ids. */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { fixedFormatOf, otherSpellingOf } from '../id-formats.ts';

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const UUID_CHARACTERS = 36;
/** Stores also keep a UUID in upper case, or without its dashes. */
const ANY_UUID = String.raw`[\da-fA-F]{8}(?:-[\da-fA-F]{4}){3}-[\da-fA-F]{12}|(?<![\da-fA-F])[\da-fA-F]{32}(?![\da-fA-F])`;

export class IdPattern {
  /** By the form in which they are looked up. */
  readonly #ids = new Map<string, string>();
  /** Each regular expression, with the length of an id that has its form. */
  readonly #forms = new Map<string, number>();
  readonly #fixedLengths = new Set<number>();
  #pattern: RegExp | null = null;

  /** `INV-1` does not occur in `INV-12`. */
  static occurs(id: string, text: string): boolean {
    const pattern = `${/^\d/.test(id) ? '(?<!\\d)' : ''}${escapeRegExp(id)}${/\d$/.test(id) ? '(?!\\d)' : ''}`;
    return text.includes(id) && new RegExp(pattern).test(text);
  }

  add(id: string): void {
    const format = fixedFormatOf(id);
    this.#ids.set(UUID.test(id) || format !== undefined ? bare(id) : id, id);
    if (UUID.test(id) || format === 'hex32' || format === 'ulid') this.#addForm(ANY_UUID, UUID_CHARACTERS);
    if (format !== undefined) {
      this.#ids.set(otherSpellingOf(id) ?? id, id);
      this.#fixedLengths.add(id.length);
      this.#addForm(`[0-9${format === 'ulid' ? 'a-zA-Z' : 'a-fA-F'}]{${id.length},}`, id.length);
    } else if (!UUID.test(id)) this.#addForm(escapeRegExp(id).replace(/\d+/g, String.raw`\d+`), id.length);
  }

  /** Each id once, in the order of the text. */
  find(text: string): string[] {
    const found = (this.#ids.size > 0 && text.match(this.#compiled)) || [];
    const ids = found.flatMap((each) => this.#idOf(each) ?? this.#within(each).map((part) => this.#idOf(part)!));
    return ids.length < 2 ? ids : [...new Set(ids)];
  }

  replace(text: string, by: string): string {
    const replaced = (found: string): string =>
      this.#idOf(found) ? by : this.#within(found).reduce((rest, part) => rest.replace(part, by), found);
    return this.#ids.size === 0 ? text : text.replace(this.#compiled, replaced);
  }

  #addForm(form: string, length: number): void {
    if (this.#forms.has(form)) return;
    this.#forms.set(form, length);
    this.#pattern = null;
  }

  #idOf(found: string): string | undefined {
    return this.#ids.get(found) ?? this.#ids.get(bare(found));
  }

  /** The ids in a longer run of digits. An id of a fixed length needs no separator, and may be padded with zeros. */
  #within(run: string): string[] {
    const parts: string[] = [];
    for (const length of this.#fixedLengths) {
      for (let at = 0; at + length <= run.length; at++) {
        const part = run.slice(at, at + length);
        if (this.#ids.has(part.toLowerCase())) parts.push(part);
      }
    }
    return parts;
  }

  /** The longest form wins. */
  get #compiled(): RegExp {
    const longestFirst = (): string[] => [...this.#forms].sort((a, b) => b[1] - a[1]).map(([form]) => form);
    return (this.#pattern ??= new RegExp(longestFirst().join('|'), 'g'));
  }
}

export function similarId(id: string, number: number): string {
  if (UUID.test(id) || fixedFormatOf(id)) return id.slice(0, -12) + String(number).padStart(12, '0');
  return /\d$/.test(id) || id === '' ? id.replace(/\d*$/, String(number)) : `${id}-${number}`;
}

function bare(id: string): string {
  return (id.length === UUID_CHARACTERS ? id.replaceAll('-', '') : id).toLowerCase();
}
