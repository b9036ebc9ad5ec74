/** Tells whether the name of an entry comes from a message, as that of a customer's account does. */
import { IdPattern } from './id-pattern.ts';
import type { Message } from './messages.ts';
import { fieldsOf } from './templates.ts';

const VALUES_MAX = 20_000;
/** A shorter value, such as an amount, could be part of any name. It counts only if its field suggests a reference. */
const CHARACTERS_MIN = 3;
const REFERENCE = /(id|key|no)$/;

export class Entities {
  /** By value with a digit: the names of the fields that have had it, in lower case. */
  readonly #fields = new Map<string, Set<string>>();
  readonly #seen = new WeakSet<Message>();

  add(messages: Iterable<Message>): this {
    for (const message of messages) {
      if (this.#seen.has(message) || this.#fields.size > VALUES_MAX) continue;
      this.#seen.add(message);
      const fields = message.records.flatMap(({ key, value }) => Object.entries({ key, ...fieldsOf(String(value)) }));
      for (const [field, value] of fields.filter(([, each]) => /\d/.test(each) && !each.includes(message.id)))
        this.#fields.set(value, (this.#fields.get(value) ?? new Set<string>()).add(field.toLowerCase()));
    }
    return this;
  }

  occurIn(name: string): boolean {
    const isReference = (field: string): boolean => REFERENCE.test(field) || name.toLowerCase().includes(field);
    for (const [value, fields] of this.#fields)
      if (IdPattern.occurs(value, name) && (value.length >= CHARACTERS_MIN || [...fields].some(isReference)))
        return true;
    return false;
  }
}
