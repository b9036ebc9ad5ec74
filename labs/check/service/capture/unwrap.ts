/** Takes a message out of a framework's envelope, if `--task` would put it into an equal one. */
import { isDeepStrictEqual } from 'node:util';
import { attempt } from '@mqlab/core/support/errors.ts';
import { parse } from 'lossless-json';
import { jsonText } from '../codecs/json.ts';
import type { Envelope } from '../frameworks/framework.ts';
import { FRAMEWORKS, frameworkNamed, transportOf } from '../frameworks/list.ts';
import type { Draft } from './draft.ts';

type Slots = Map<string, unknown>;

/** Undefined for a plain message, and for one with more than a task and its arguments, such as a chain. */
export function unwrapped(draft: Draft, broker: string): Draft | undefined {
  for (const framework of FRAMEWORKS) {
    const envelope = transportOf(framework, broker)?.task;
    const content = typeof envelope === 'object' ? contentOf(draft, envelope) : undefined;
    if (content !== undefined) return { framework: framework.id, ...content };
  }
  return undefined;
}

/** For an envelope that stays. Some of the headers that a worker does without repeat the arguments, secrets included. */
export function trimmed(draft: Draft, framework: string | undefined, broker: string): Draft {
  const envelope = transportOf(frameworkNamed(framework), broker)?.task;
  if (typeof envelope !== 'object') return draft;
  return {
    ...draft,
    headers: Object.fromEntries(Object.entries(draft.headers).filter(([name]) => !envelope.ownHeaders?.test(name))),
  };
}

function contentOf(draft: Draft, { body, headers = {}, ownHeaders }: Envelope): Draft | undefined {
  const slots: Slots = new Map();
  const template: unknown = JSON.parse(body.replace(/(?<!")\{\w+\}/g, '"$&"'));
  if (
    !matches(
      template,
      attempt(() => parse(draft.message)),
      slots,
    )
  )
    return undefined;
  for (const [name, slot] of Object.entries(headers)) slots.set(slot, draft.headers[name]);
  const isCustom = ([name]: [string, unknown]): boolean => !Object.hasOwn(headers, name) && !ownHeaders?.test(name);
  const hasTypedHeaders = Object.entries(JSON.parse(draft.properties ?? '{}').headers ?? {}).some(isCustom);
  const task = slots.get('{task}');
  const [message, more] = ['{data}', '{args}', '{kwargs}']
    .flatMap((slot) => (slots.has(slot) ? jsonText(slots.get(slot)) : []))
    .filter((text) => text !== '[]' && text !== '{}');
  if (typeof task !== 'string' || message === undefined || more !== undefined || hasTypedHeaders) return undefined;
  return { task, message, headers: Object.fromEntries(Object.entries(draft.headers).filter(isCustom)) };
}

function matches(template: unknown, value: unknown, slots: Slots): boolean {
  if (typeof template === 'string' && /^\{\w+\}$/.test(template)) return Boolean(slots.set(template, value));
  if (!(template instanceof Object && value instanceof Object)) return template === value;
  return (
    isDeepStrictEqual(Object.keys(template).sort(), Object.keys(value).sort()) &&
    Object.entries(template).every(([name, each]) => matches(each, Reflect.get(value, name), slots))
  );
}
