/**
 * Compares two messages of a producer, and puts placeholders where each message needs a new value.
 *
 * Invariant: values that differ in the producer's message also differ in mqlab's. A service that confuses two ids would
 * otherwise pass.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { idScore } from '../codecs/id-field.ts';
import { UUID } from '../codecs/json.ts';
import { fixedFormatOf } from '../id-formats.ts';
import { partsOf, type Secret, secretsInMessage } from '../secrets/in-message.ts';
import { isBookkeeping } from '../stores/names.ts';
import type { Draft } from './draft.ts';
import { type Field, fieldsIn, fieldsInBytes } from './fields.ts';

interface Evidence {
  /** The name of the topic, the queue or the task. */
  readonly subject: string;
  /** The `{id}` of the command's first run. */
  readonly givenId?: string | undefined;
  /** The field that must be the id. */
  readonly idPath?: readonly string[] | undefined;
  /** The tables and outputs that got this value. */
  effectsWith(value: string): readonly string[];
  /** Whether a store had it before the command ran, as it has the id of a customer. */
  existed(value: string): boolean;
}

export interface Template {
  readonly options: Draft;
  /** The likeliest id comes first, and is `{id}`. The others are just as possible. */
  readonly candidates: readonly Candidate[];
  /** The values of the first message that each of mqlab's replaces, beginning with the id. */
  readonly replaced: readonly string[];
}

export interface Candidate {
  readonly name: string;
  readonly varies: boolean;
  readonly effects: readonly string[];
}

/** One value, which may be in several places. */
interface Value extends Candidate {
  readonly fields: readonly Placed[];
  readonly text: string;
  readonly other: string;
  /** How much its name looks like that of an id. */
  readonly score: number;
}

interface Placed extends Field {
  readonly part: string;
  readonly other: string;
  /** An `opaque` word may be a token or an id. */
  readonly secrecy: 'whole' | 'part' | 'opaque' | 'none';
}

/** A shorter value equals others by chance. */
const DISTINCT_CHARACTERS = 6;
/** The length of `{n}`. */
const NUMBER_DIGITS = 9;
/** From this `idScore` on, a name is about the message itself. */
const OWN_ID = 55;
const OF_EVENT = /(event|message|msg|idempotency|dedup\w*).?(id|key)$/i;
const EPOCH = /^[12]\d{9}(\d{3}){0,3}$/;
const TIME_NAME = /time|date|(^|_)(ts|at)$|[a-z]At$/;

/** Undefined if nothing in the message can be its id. */
export function templateOf(first: Draft, second: Draft, evidence: Evidence): Template | undefined {
  const values = valuesOf(first, second, evidence);
  const hasOwnId = values.some(({ score }) => score >= OWN_ID);
  const tierOf = (each: Value): number => {
    const { text, varies, effects, fields, score } = each;
    if (fields.some(({ part, path }) => part === 'message' && `${path}` === evidence.idPath?.join())) return 7;
    if (text === evidence.givenId) return 6;
    if (isSecret(each) || (varies && evidence.existed(text) && isDistinct(text))) return 0;
    // Such as the account of a transfer. Real messages share it.
    if (!varies && score < OWN_ID && (hasOwnId || evidence.existed(text))) return 0;
    const isInBody = fields.some(({ part }) => part === 'message');
    const isNew = varies && (isDistinct(text) || score > 0);
    // It yields to any other value with as much evidence.
    if (mayBeSecret(each) && score < OWN_ID) return isNew ? (effects.length > 0 ? 3.5 : 0.5) : 0;
    if (effects.length > 0) return isNew ? 5 : score > 0 || isDistinct(text) || varies ? 4 : 0;
    return isNew ? (isInBody ? 3 : 1) : isInBody && (score > 0 || varies || isDistinct(text)) ? 2 : 0;
  };
  const ranked = values
    .filter((each) => tierOf(each) > 0)
    .sort((a, b) => tierOf(b) - tierOf(a) || weightOf(b) - weightOf(a));
  const [id] = ranked;
  if (id === undefined) return undefined;
  const isFresh = (each: Value): boolean =>
    each.varies && isDistinct(each.text)
      ? !evidence.existed(each.text) && (!isSecret(each) || each.fields.every(({ isWhole }) => isWhole))
      : each.score >= OWN_ID && (each.varies || !id.varies) && !isSecret(each) && !evidence.existed(each.text);
  const fresh = values.filter((each) => each !== id && isFresh(each));
  const placeholders = new Map([[id, '{id}'], ...placeholdersOf(fresh, id)]);
  return {
    options: { ...withPlaceholders(first, placeholders), idFormat: formatOf(id) },
    candidates: [id, ...ranked.slice(1).filter((each) => tierOf(each) === tierOf(id))],
    replaced: [...placeholders.keys()].map(({ text }) => text),
  };
}

/** An id in the service's real work shows more than that of the event, which is often only in an inbox. */
function weightOf({ name, effects, score, varies, text }: Value): number {
  if (!varies || !isDistinct(text)) return score + Number(varies);
  const work = effects.filter((each) => !isBookkeeping(each)).length;
  return score + 100 * (2 + work - Number(work > 0 && OF_EVENT.test(name)));
}

function fieldsOf(draft: Draft): Omit<Placed, 'other'>[] {
  const secrets = secretsInMessage(draft);
  return [...partsOf(draft)].flatMap(([part, text]) => {
    const root = /^header (.*)/s.exec(part)?.slice(1);
    const fields = part === 'message' && draft.encode ? fieldsInBytes(text) : fieldsIn(text, root);
    return fields.map((each) => ({ ...each, part, secrecy: secrecyOf(each, secrets.get(part)!) }));
  });
}

function secrecyOf({ start, text }: Field, secrets: readonly Secret[]): Placed['secrecy'] {
  const end = start + text.length;
  const own = secrets.filter(({ span }) => span[0] < end && start < span[1]);
  if (own.length === 0) return 'none';
  if (own.some(({ span }) => span[0] < start || end < span[1])) return 'part';
  return own.every(({ reason }) => reason === 'opaque') ? 'opaque' : 'whole';
}

function valuesOf(first: Draft, second: Draft, { subject, effectsWith }: Evidence): Value[] {
  const placeOf = ({ part, path, index }: Omit<Placed, 'other'>): string => JSON.stringify([part, path, index]);
  const others = new Map(fieldsOf(second).map((each) => [placeOf(each), each.text]));
  const scoreOf = ({ path }: Field): number =>
    idScore(
      path.filter((name) => !/^\d+$/.test(name)),
      subject,
    );
  const isTime = (field: Field): boolean =>
    scoreOf(field) <= 0 &&
    (EPOCH.test(field.text) ||
      /^\d{4}-\d\d-\d\d$/.test(field.text) ||
      field.path.some((name) => TIME_NAME.test(name) && /^\d+$/.test(field.text)));
  const fields = fieldsOf(first)
    .map((each): Placed => ({ ...each, other: others.get(placeOf(each)) ?? each.text }))
    .filter((each) => !/^(null|true|false)$/.test(each.text) && (each.part === 'key' || !isTime(each)))
    // A constant header, such as the name of a class, describes every message.
    .filter(({ part, text, other, isWhole }) => part === 'message' || text !== other || isWhole);
  const isTelling = ({ text, other }: Placed): boolean => isDistinct(text) || text !== other;
  const twinOf = (field: Placed): Placed =>
    (field.part !== 'message' &&
      (field.part === 'key' || scoreOf(field) > 0) &&
      fields.find((each) => each.text === field.text && scoreOf(each) > 0)) ||
    field;
  const groups = groupBy(fields, (each) => (isTelling(each) ? `${each.text} ${each.other}` : placeOf(twinOf(each))));
  return [...groups.values()].flatMap((own) => {
    const [{ text, other }] = own as [Placed];
    const main = own.some(({ part }) => part === 'message') ? own.filter(({ part }) => part === 'message') : own;
    const best = main.reduce((a, b) => (scoreOf(b) > scoreOf(a) ? b : a));
    const [score, varies] = [scoreOf(best), text !== other];
    if (!varies && (best.part !== 'message' || (score <= 0 && !isDistinct(text)))) return [];
    const effects = effectsWith(text).filter((name) => effectsWith(other).includes(name));
    return { name: nameOf(best, first), fields: own, text, other, varies, score, effects };
  });
}

function nameOf({ part, path, index, isWhole }: Placed, { task }: Draft): string {
  if (part !== 'message') return part === 'properties' ? `the property ${path.join('.')}` : `the ${part}`;
  if (path.length === 0) return isWhole ? 'the body' : `word ${index + 1} of the body`;
  if (task !== undefined && /^\d+$/.test(path.join('.'))) return `argument ${Number(path[0]) + 1}`;
  return path.join('.').replace(/(?:^|\.)(\d+)\b/g, '[$1]');
}

/** It is neither a word nor a small number. */
function isDistinct(text: string): boolean {
  return text.length >= DISTINCT_CHARACTERS && /\d|^[a-f]+$|[a-z][A-Z].*[A-Z]/.test(text);
}

/** An id may also be a part of a secret, such as a cookie. */
function isSecret({ fields }: Value): boolean {
  return fields.some(({ secrecy }) => secrecy === 'whole') || fields.every(({ secrecy }) => secrecy === 'part');
}

function mayBeSecret(value: Value): boolean {
  return isSecret(value) || value.fields.every(({ secrecy }) => secrecy !== 'none');
}

/** A value of `--id-format`. */
function formatOf(value: Value): string {
  const { text, other } = value;
  if (UUID.test(text)) return 'uuid';
  return /^-?\d+$/.test(text) && /^-?\d+$/.test(other) ? 'number' : (fixedFormatOf(text) ?? numbered(value, ''));
}

/** Keeps the prefix, the length and the kinds of character, and nothing that was random. */
function numbered(value: Value, mark: string): string {
  const { text } = value;
  const [prefix] = mayBeSecret(value) ? [''] : /^([A-Za-z]+[-_])*([A-Z]{1,5}(?=\d+$))?/.exec(text)!;
  const rest = text.slice(prefix.length);
  const filler = /^[\d_-]*$/.test(rest) ? '0' : /[a-z]/.test(rest) ? 'a' : 'A';
  const padding = rest.slice(0, -NUMBER_DIGITS - mark.length).replace(/[^_-]/g, filler);
  return `${prefix}${padding}${mark}{n}`;
}

function placeholdersOf(fresh: readonly Value[], id: Value): [Value, string][] {
  let [uuids, numbers] = [0, 0];
  return fresh.map((value) => {
    const { text, other } = value;
    // Such as the key `order-7` of the order 7.
    const derived = text.replace(id.text, '{id}');
    if (!mayBeSecret(value) && derived !== text && derived.replace('{id}', id.other) === other) return [value, derived];
    if (UUID.test(text)) return [value, `{uuid${++uuids > 1 ? uuids : ''}}`];
    return [value, /^-?\d+$/.test(text) ? `${++numbers}{n}` : numbered(value, String(++numbers))];
  });
}

function withPlaceholders(draft: Draft, placeholders: ReadonlyMap<Value, string>): Draft {
  const parts = partsOf(draft);
  const edits = [...placeholders].flatMap(([{ fields }, placeholder]) =>
    fields.map((each) => ({ ...each, placeholder })),
  );
  for (const { part, start, text, placeholder } of edits.sort((a, b) => b.start - a.start))
    parts.set(part, parts.get(part)!.slice(0, start) + placeholder + parts.get(part)!.slice(start + text.length));
  return {
    ...draft,
    ...Object.fromEntries([...parts].filter(([part]) => !part.startsWith('header '))),
    headers: Object.fromEntries(Object.keys(draft.headers).map((name) => [name, parts.get(`header ${name}`)!])),
  };
}
