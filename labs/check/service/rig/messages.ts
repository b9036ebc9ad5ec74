/**
 * Creates the messages of a check, and finds their ids in text.
 *
 * Invariant: an id is never used twice, and never occurred in the effects or the stores before the check. Runs
 * therefore need no reset between them, and replace no existing entry.
 */

import { resolve } from 'node:path';
import { type InputRecord, readInput } from '@mqlab/bench/common/records-file/input.ts';
import type { Random } from '@mqlab/core/ports/random.ts';
import { realRandom } from '@mqlab/core/ports/real/random.ts';
import { fixedFormatOf, isFixedFormat, newFixedId } from '../id-formats.ts';
import type { Write } from '../judge/context.ts';
import type { Lens } from '../stores/collection.ts';
import { Census } from '../stores/existing/census.ts';
import { IdPattern, similarId } from './id-pattern.ts';
import type { Place } from './place.ts';
import type { Settings, Step } from './setup.ts';
import { fieldsOf, fill, withId } from './templates.ts';

/** A record before it is encoded. A `Buffer` or null is written as it is. */
export interface PlainRecord {
  readonly step: Step;
  readonly key: string;
  /** It is written with a null key. */
  readonly isKeyless?: boolean;
  readonly value: string | Buffer | null;
  readonly headers: readonly { readonly key: string; readonly value: Buffer }[];
  /** As JSON. */
  readonly properties?: string;
}

export interface Message {
  readonly id: string;
  /** These three are those of its last record. */
  readonly key: string;
  readonly value: string;
  readonly headers: PlainRecord['headers'];
  readonly partition: number;
  /** One record, or one for each step of a sequence. */
  records: readonly PlainRecord[];
  /** Where it is in any topic. A duplicate has several places. */
  readonly places: Place[];
  /** Kafka acknowledged it, or with `--send` the service did. */
  isAcknowledged: boolean;
  /** The service is not expected to process it. */
  isPoison: boolean;
  /** It is written in a transaction that aborts. */
  isAborted: boolean;
  /** A call failed during its run. */
  hasFailedCall: boolean;
  /** When a request or a response last concerned it. */
  seenAtMs: number;
  /** When the service last sent it to Kafka or over HTTP. */
  outputAtMs: number | null;
  /** When the service first committed or acknowledged it. */
  declaredAtMs: number | null;
  readonly writes: Write[];
  /** The other topics to which the service wrote it. */
  readonly forwardedTo: Set<string>;
  /** The dead-letter topic in which it is committed. */
  deadLetter: string | undefined;
  /** Its dead letter is in a store, from which the service may still process it. */
  isStoredAside?: true;
  /** Lets a fault see each committed write with its id, except for a counter. */
  onStored?: (write: Write) => void;
}

export interface OwnedRecord {
  readonly message: Message;
  readonly record: PlainRecord;
}

const DEFAULT_MESSAGE = '{"id":"{id}"}';
const INPUT_RECORDS_MAX = 5000;
/** Consecutive messages of a partition share a key, so that one can overtake another. */
const MESSAGES_PER_KEY = 3;
/** The first ids of the jobs differ, which shows whether two of them share a database. */
const IDS_PER_JOB = 1000;

export class Messages implements Lens {
  readonly entities: ReadonlySet<string>;
  /** The templates for a step that has none. */
  defaultMessage = DEFAULT_MESSAGE;
  defaultKey = '{id}';
  readonly #settings: Settings;
  readonly #input: readonly InputRecord[];
  readonly #random: Random;
  readonly #byId = new Map<string, Message>();
  readonly #pattern = new IdPattern();
  /** The placeholders `{uuid2}`, `{uuid3}` and so on that are in use. */
  readonly #furtherUuids: readonly string[];
  readonly #counts: number[] = [];
  /** The effects that existed before the check. */
  #earlierEffects = '';
  #census = new Census();
  /** With `--ordered`: the number in each shared key, by its rank. */
  readonly #customers = new Map<number, number>();
  #number: number | undefined;
  #inputAt = 0;
  #pinnedAt: number | undefined;
  /** By id, the position of its record in the input file. */
  readonly #inputPlaces = new Map<string, number>();

  private constructor(settings: Settings, input: readonly InputRecord[], random: Random) {
    this.#random = random;
    this.#settings = settings;
    this.#input = input;
    this.#number = settings.lastNumber;
    const templates = input.length > 0 ? '' : JSON.stringify([settings.steps, settings.properties]);
    this.#furtherUuids = [...new Set(templates.match(/(?<=\{)uuid\d+(?=\})/g))];
    const records = input.map(({ value }) => fieldsOf(value));
    const varying = Object.keys(records[0] ?? {}).filter((field) =>
      records.some((each) => each[field] !== records[0]![field]),
    );
    this.entities = new Set(records.flatMap((each) => varying.flatMap((field) => each[field] ?? [])));
  }

  static async open(settings: Settings, random: Random = realRandom()): Promise<Messages> {
    const { input, id, cwd } = settings;
    const file =
      input === undefined ? undefined : { file: resolve(cwd, input), key: id!, recordsMax: INPUT_RECORDS_MAX };
    return new Messages(settings, file === undefined ? [] : await readInput(file), random);
  }

  get lastNumber(): number | undefined {
    return this.#number;
  }

  avoid(effects: readonly string[], census = this.#census): void {
    this.#census = census;
    this.#earlierEffects = effects.join('\n');
  }

  get(id: string): Message | undefined {
    return this.#byId.get(id);
  }

  /** The next messages reuse the last records of the input file, with new ids. */
  rewind(records: number): void {
    this.#inputAt = Math.max(0, this.#inputAt - records);
  }

  /** The next messages reuse the records of the input file from that of this message on. */
  rewindTo(id: string): void {
    this.#inputAt = this.#inputPlaces.get(id) ?? this.#inputAt;
  }

  /** During the work, each new message has the input record of an earlier one. */
  withRecordOf<T>(id: string, work: () => Promise<T>): Promise<T> {
    this.#pinnedAt = this.#inputPlaces.get(id);
    return work().finally(() => (this.#pinnedAt = undefined));
  }

  next(partition: number): Message {
    const { steps, ordered, keys, partitions, properties } = this.#settings;
    const at = this.#pinnedAt ?? this.#inputAt++;
    const input = this.#input[at % this.#input.length];
    const id = input === undefined ? this.#newId() : this.#idFor(input.key);
    if (input !== undefined) this.#inputPlaces.set(id, at);
    const record = input && withId(input.value, this.#settings.id!, input.key, id);
    const count = this.#counts[partition] ?? 0;
    this.#counts[partition] = count + 1;
    const rank = partition + 1 + partitions * (Math.floor(count / MESSAGES_PER_KEY) % keys);
    const customer = ordered && !this.#census.isEmpty ? this.#newCustomer(rank) : rank;
    const isUuid = this.#format === 'uuid' && input === undefined;
    const isNumbered = input === undefined ? !isUuid && !isFixedFormat(this.#format) : !fixedFormatOf(id);
    const n = (isNumbered && /\d+$/.exec(id)?.[0]) || String(this.#nextNumber());
    const ownKey = isUuid ? this.defaultKey.replace('{uuid}', id) : this.defaultKey;
    const sharedKey = fill(this.defaultKey, {
      id: `customer-${customer}`,
      n: String(customer),
      uuid: `00000000-0000-4000-8000-${String(customer).padStart(12, '0')}`,
    });
    const records = steps.map((step): PlainRecord => {
      const uuid = isUuid && !this.#templates.includes('{id}') ? id : this.#newUuid();
      const values = {
        ...(record && { ...fieldsOf(record), record }),
        id,
        uuid,
        ...Object.fromEntries(this.#furtherUuids.map((name) => [name, this.#newUuid()])),
        n,
        ...(record && { [this.#settings.id!]: id }),
      };
      const key = step.key ?? (ordered && this.#settings.sequence === undefined ? sharedKey : ownKey);
      const template = step.message ?? (record === undefined ? this.defaultMessage : '{record}');
      return {
        step,
        key: fill(key, values),
        value: fill(template, values),
        headers: Object.entries(step.headers).map(([key, value]) => ({ key, value: Buffer.from(fill(value, values)) })),
        ...(properties !== undefined && { properties: fill(properties, values) }),
      };
    });
    const { key, value, headers } = records.at(-1)!;
    const message: Message = {
      id,
      key,
      value: value as string,
      headers,
      partition,
      records,
      places: [],
      isAcknowledged: false,
      isPoison: false,
      isAborted: false,
      hasFailedCall: false,
      seenAtMs: 0,
      outputAtMs: null,
      declaredAtMs: null,
      writes: [],
      forwardedTo: new Set(),
      deadLetter: undefined,
    };
    this.#byId.set(id, message);
    this.#pattern.add(id);
    return message;
  }

  /** Each message once, in the order of the text. */
  in(text: string): Message[] {
    // The text of an effect in a store is only an id.
    if (this.#byId.has(text)) return [this.#byId.get(text)!];
    return this.#pattern.find(text).map((id) => this.#byId.get(id)!);
  }

  find(text: string): string[] {
    return this.#pattern.find(text);
  }

  /** The text with `{id}` in place of each id. */
  generalize(text: string): string {
    return this.#pattern.replace(text, '{id}');
  }

  get #templates(): string {
    const { steps, send } = this.#settings;
    return send ?? steps.map(({ message = this.defaultMessage }) => message).join();
  }

  /** A template without `{id}` identifies its message by the placeholder that it has. */
  get #format(): string {
    const { idFormat, keyFormat, steps } = this.#settings;
    if (idFormat !== undefined) return idFormat;
    const templates = this.#templates;
    if (!templates.includes('{id}') && /\{(uuid|n)\}/.test(templates))
      return templates.includes('{uuid}') ? 'uuid' : 'number';
    const isKey = steps.some(({ key = '{id}' }) => key === '{id}') && !this.#settings.ordered;
    if (isKey && keyFormat === 'uuid') return 'uuid';
    return isKey && /^(long|int)$/.test(keyFormat ?? '') ? 'number' : 'order-{n}';
  }

  /** The less mqlab knows about the stores, the larger is the range from which it draws the first number. */
  #nextNumber(): number {
    const { reset, isAutomatic, job = 1 } = this.#settings;
    const { isComplete, isEmpty } = this.#census;
    const own = (job - 1) * IDS_PER_JOB;
    const between = (min: number, max: number): number => (min + this.#random.integer(max - min)) * 10_000;
    if (isAutomatic || !isComplete || this.#format === 'number') this.#number ??= own + between(10_000, 90_000);
    else this.#number ??= own + (reset === undefined || !isEmpty || this.#input.length > 0 ? between(10, 100) : 0);
    do this.#number++;
    while (this.#census.mayContain(String(this.#number)));
    return this.#number;
  }

  /** A sink may name its entries by the key. */
  #newCustomer(rank: number): number {
    return this.#customers.get(rank) ?? this.#customers.set(rank, this.#nextNumber()).get(rank)!;
  }

  #newUuid(): string {
    const digits = this.#random.uuid().toString('hex');
    return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }

  /** Whether the id is a message's, or may have been in the effects or the stores before the check. */
  isUsed(id: string): boolean {
    return this.#byId.has(id) || this.#census.mayContain(id) || IdPattern.occurs(id, this.#earlierEffects);
  }

  #newId(): string {
    const format = this.#format;
    if (format === 'uuid') return this.#newUuid();
    if (isFixedFormat(format)) return newFixedId(format, this.#random, this.#nextNumber());
    let id: string;
    do id = (format === 'number' ? '{n}' : format).replaceAll('{n}', String(this.#nextNumber()));
    while (this.isUsed(id));
    return id;
  }

  /** A new id of the same form. A file of real events has the ids of existing entries. */
  #idFor(own: string): string {
    let id: string;
    do id = similarId(own, this.#nextNumber());
    while (this.isUsed(id));
    return id;
  }
}
