/** Finds ids in text. The cost depends on the number of forms that the ids have, not on the number of ids. */

import { literal } from '../text/words.ts';

export { literal };

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** Stores also keep a UUID in upper case, or without its dashes. */
const ANY_UUID = String.raw`[\da-fA-F]{8}(?:-[\da-fA-F]{4}){3}-[\da-fA-F]{12}|(?<![\da-fA-F])[\da-fA-F]{32}(?![\da-fA-F])`;

export class IdPattern {
  /** By the form in which they are looked up. */
  readonly #ids = new Map<string, string>();
  /** Each regular expression, with the length of an id that has its form. */
  readonly #forms = new Map<string, number>();
  #pattern: RegExp | null = null;

  /** `INV-1` does not occur in `INV-12`. */
  static occurs(id: string, text: string): boolean {
    const pattern = `${/^\d/.test(id) ? '(?<!\\d)' : ''}${literal(id)}${/\d$/.test(id) ? '(?!\\d)' : ''}`;
    return text.includes(id) && new RegExp(pattern).test(text);
  }

  add(id: string): void {
    this.#ids.set(UUID.test(id) ? bare(id) : id, id);
    const form = UUID.test(id) ? ANY_UUID : literal(id).replace(/\d+/g, String.raw`\d+`);
    if (this.#forms.has(form)) return;
    this.#forms.set(form, id.length);
    this.#pattern = null;
  }

  /** Each id once, in the order of the text. */
  find(text: string): string[] {
    const found = (this.#ids.size > 0 && text.match(this.#compiled)) || [];
    const ids = found.map((each) => this.#idOf(each)).filter((id) => id !== undefined);
    return ids.length < 2 ? ids : [...new Set(ids)];
  }

  replace(text: string, by: string): string {
    return this.#ids.size === 0 ? text : text.replace(this.#compiled, (each) => (this.#idOf(each) ? by : each));
  }

  #idOf(found: string): string | undefined {
    return this.#ids.get(found) ?? this.#ids.get(bare(found));
  }

  /** The longest form wins. */
  get #compiled(): RegExp {
    const longestFirst = (): string[] => [...this.#forms].sort((a, b) => b[1] - a[1]).map(([form]) => form);
    return (this.#pattern ??= new RegExp(longestFirst().join('|'), 'g'));
  }
}

export function similarId(id: string, number: number): string {
  if (UUID.test(id)) return id.slice(0, -12) + String(number).padStart(12, '0');
  return /\d$/.test(id) || id === '' ? id.replace(/\d*$/, String(number)) : `${id}-${number}`;
}

function bare(uuid: string): string {
  return uuid.length < 32 ? uuid : uuid.replaceAll('-', '').toLowerCase();
}
