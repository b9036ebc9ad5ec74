/**
 * Creates the messages of a check, and finds their ids in text.
 *
 * Invariant: an id is never used twice, and never occurred in the effects before the check. Runs therefore need no
 * reset between them.
 */
import { randomInt, randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { type InputRecord, readInput } from '../../../kit/records-file/input.ts';
import type { Settings } from '../settings.ts';

export interface Message {
  readonly id: string;
  readonly key: string;
  readonly value: string;
  readonly headers: readonly { readonly key: string; readonly value: Buffer }[];
  readonly partition: number;
  /** Where it is in the input topic. A duplicate has several places, and a message from `--send` has none. */
  readonly places: { readonly partition: number; readonly offset: number }[];
  /** Kafka acknowledged it, or with `--send` the service did. */
  isAcknowledged: boolean;
  /** When a request or a response last concerned it. */
  seenAtMs: number;
  /** The other topics to which the service wrote it. */
  readonly forwardedTo: Set<string>;
}

const DEFAULT_MESSAGE = '{"id":"{id}"}';
const GENERATED_ID = /order-\d+/g;
const INPUT_RECORDS_MAX = 5000;
/** An id such as `7` or `ab` would be found in unrelated text. */
const AMBIGUOUS_ID = /^(\d{1,4}|.{0,3})$/;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

export class Messages {
  readonly #settings: Settings;
  readonly #input: readonly InputRecord[];
  readonly #byId = new Map<string, Message>();
  /** The effects that existed before the check. */
  #earlierEffects = '';
  #number: number;
  #inputAt = 0;
  #pattern: RegExp | null = null;

  private constructor(settings: Settings, input: readonly InputRecord[]) {
    this.#settings = settings;
    this.#input = input;
    // Without a reset, the service may remember the ids of an earlier check.
    this.#number = settings.reset === undefined || input.length > 0 ? randomInt(10, 100) * 10_000 : 0;
  }

  static async open(settings: Settings): Promise<Messages> {
    const { input, id, cwd } = settings;
    if (input === undefined) return new Messages(settings, []);
    return new Messages(
      settings,
      await readInput({ file: resolve(cwd, input), key: id!, recordsMax: INPUT_RECORDS_MAX }),
    );
  }

  avoid(effects: readonly string[]): void {
    this.#earlierEffects = effects.join('\n');
  }

  next(partition: number): Message {
    const uuid = randomUUID();
    const fill = (template: string, id: string): string =>
      template.replace(/\{(id|uuid)\}/g, (_, name) => (name === 'id' ? id : uuid));
    const { message = DEFAULT_MESSAGE, headers = {}, ordered } = this.#settings;
    const record = this.#input.length > 0 ? this.#fromInput() : null;
    const id = record?.id ?? this.#newId();
    this.#byId.set(id, {
      id,
      key: ordered ? `customer-${partition + 1}` : id,
      value: record?.value ?? fill(message, id),
      headers: Object.entries(headers).map(([key, value]) => ({ key, value: Buffer.from(fill(value, id)) })),
      partition,
      places: [],
      isAcknowledged: false,
      seenAtMs: 0,
      forwardedTo: new Set(),
    });
    this.#pattern = null;
    return this.#byId.get(id)!;
  }

  /** Each message once, in the order of the text. */
  in(text: string): Message[] {
    if (this.#byId.size === 0) return [];
    this.#pattern ??= this.#input.length === 0 ? GENERATED_ID : patternOf([...this.#byId.keys()]);
    return [...new Set(text.match(this.#pattern))].flatMap((id) => this.#byId.get(id) ?? []);
  }

  #isUsed(id: string): boolean {
    return this.#byId.has(id) || (this.#earlierEffects !== '' && patternOf([id]).test(this.#earlierEffects));
  }

  #newId(): string {
    let id: string;
    do id = `order-${++this.#number}`;
    while (this.#isUsed(id));
    return id;
  }

  /** After the last record, the records are used again with new ids of the same form. */
  #fromInput(): Pick<Message, 'id' | 'value'> {
    const { key: own, value } = this.#input[this.#inputAt++ % this.#input.length]!;
    if (!AMBIGUOUS_ID.test(own) && !this.#isUsed(own)) return { id: own, value };
    let id: string;
    do id = similarId(own, ++this.#number);
    while (this.#isUsed(id));
    // Only the id changes, so that large numbers and the order of the fields stay as they are.
    const field = new RegExp(`("${literal(this.#settings.id!.trim())}"\\s*:\\s*"?)${literal(inJson(own))}`, 'i');
    return { id, value: value.replace(field, (_, start: string) => start + inJson(id)) };
  }
}

function similarId(id: string, number: number): string {
  if (UUID.test(id)) return id.slice(0, -12) + String(number).padStart(12, '0');
  return /\d$/.test(id) || id === '' ? id.replace(/\d*$/, String(number)) : `${id}-${number}`;
}

/** The longest id wins, and `INV-1` is not found in `INV-12`. */
function patternOf(ids: readonly string[]): RegExp {
  const bounded = (id: string): string =>
    `${/^\d/.test(id) ? '(?<!\\d)' : ''}${literal(id)}${/\d$/.test(id) ? '(?!\\d)' : ''}`;
  const longestFirst = ids.toSorted((a, b) => b.length - a.length);
  return new RegExp(longestFirst.map(bounded).join('|'), 'g');
}

function literal(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
