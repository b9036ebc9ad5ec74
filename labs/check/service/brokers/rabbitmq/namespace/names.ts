/**
 * The names of one check on the user's server.
 *
 * Invariant: every result of `onServer` begins with `root`, whatever the service calls a queue or an exchange. That
 * includes the default exchange, whose name is empty, and the exchanges named `amq.*`.
 */
import { createHash, randomBytes } from 'node:crypto';
import { encodeTable, entriesOf, itemsOf, sizedValue } from '../fields.ts';

export const ROOT_START = 'mqlab-check-';
const NAME_BYTES_MAX = 255;
const LONG_NAMES_MAX = 10_000;
/** The type letter and the length. */
const SIZED_HEAD_BYTES = 5;
/** The headers in which RabbitMQ names the queue and the exchange of a dead letter. */
const DEATH_HEADER = /^x-(first|last)-death-(queue|exchange)$/;

export class Names {
  /** No name of the service translates to it. It names the anchor queue, and an exchange that never exists. */
  readonly root = ROOT_START + randomBytes(6).toString('hex');
  readonly #prefix = `${this.root}.`;
  /** By name on the server: those that are too long for the prefix. */
  readonly #longNames = new Map<string, string>();

  readonly onServer = (name: string): string => {
    if (Buffer.byteLength(this.#prefix + name) <= NAME_BYTES_MAX) return this.#prefix + name;
    const hashed = this.#prefix + createHash('sha256').update(name).digest('hex');
    if (this.#longNames.size < LONG_NAMES_MAX) this.#longNames.set(hashed, name);
    return hashed;
  };

  /** For a name, or for an error text with names. */
  readonly inService = (text: string): string => this.#longNames.get(text) ?? text.replaceAll(this.#prefix, '');
}

/**
 * Translates the names in the headers of a dead letter. A service that publishes a retry often copies these headers,
 * and RabbitMQ adds to a count in `x-death` only if the queue's name matches.
 */
export function renameDeaths(headers: Buffer, rename: (name: string) => string): Buffer {
  const inside = (type: string, value: Buffer, change: (bytes: Buffer) => Buffer): Buffer =>
    value.toString('latin1', 0, 1) === type ? sizedValue(type, change(value.subarray(SIZED_HEAD_BYTES))) : value;
  const name = (value: Buffer): Buffer => inside('S', value, (bytes) => Buffer.from(rename(bytes.toString())));
  const fields = (table: Buffer, change: (key: string, value: Buffer) => Buffer): Buffer =>
    encodeTable(entriesOf(table).map(([key, value]) => [key, change(key, value)]));
  const death = (item: Buffer): Buffer =>
    inside('F', item, (table) => fields(table, (key, value) => (/^(queue|exchange)$/.test(key) ? name(value) : value)));
  if (!headers.includes('-death')) return headers;
  return fields(headers, (key, value) => {
    if (key === 'x-death') return inside('A', value, (array) => Buffer.concat(itemsOf(array).map(death)));
    return DEATH_HEADER.test(key) ? name(value) : value;
  });
}
