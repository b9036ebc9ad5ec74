/** Words what makes each effect safe to repeat. To add a kind of effect, add a row here and a rule to `kindOf`. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type History, scenarioOf } from '../judge/history.ts';
import { type EffectKind, type Exposed, hasSeveralCalls, kindOf } from '../judge/idempotence.ts';
import { isMail } from '../judge/mail.ts';
import { PHRASES } from '../phrases/phrases.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { EffectResult } from '../result.ts';
import { idempotenceOf } from './advice.ts';

const NAMES_SHOWN_MAX = 4;

const REMEDIES: Readonly<Record<EffectKind, Readonly<Record<Language, string>>>> = {
  call: {
    en: 'Send the id as an Idempotency-Key, which the API must honor.',
    zh: '把消息 id 作为 Idempotency-Key 发送，并确认接口会按它去重。',
  },
  'keyed-call': {
    en: "Derive its Idempotency-Key from the message's id, so that every attempt has the same one.",
    zh: 'Idempotency-Key 要由消息 id 生成，保证每次重试都相同。',
  },
  put: {
    en: 'A repeat does no harm if the URL and the body depend only on the message.',
    zh: '只要 URL 和请求体完全由消息决定，重复请求就没有影响。',
  },
  write: {
    en: 'Record the id under a unique key in the same atomic step, and skip the write for a known id.',
    zh: '在同一个原子操作里用唯一键记录消息 id，id 已存在就跳过这次写入。',
  },
  mail: {
    en: 'A mail cannot be sent exactly once. Record the id after sending, and accept a rare duplicate, or before, and accept a rare loss.',
    zh: '邮件无法保证精确一次。发送后再记录 id，邮件偶尔会重复；发送前记录，邮件偶尔会丢失。',
  },
  publish: { en: 'Its consumers must deduplicate by id.', zh: '消费端要按 id 去重。' },
  unknown: { en: 'Deduplicate by id.', zh: '要按消息 id 去重。' },
};

const WORDS = {
  en: {
    repeats: 'Work can then run twice.',
    severalCalls: 'Each call of a message needs its own key, such as ID-charge.',
    more: (count: number) => ` and ${count} more`,
    comma: ', ',
    about: (names: string, text: string) =>
      `For ${names}: ${text.replace(/^[A-Z](?=[a-z]*\b)/, (first) => first.toLowerCase())}`,
  },
  zh: {
    repeats: '这样改之后，业务可能重复执行。',
    severalCalls: '同一条消息的不同调用要用不同的 key，例如 ID-charge。',
    more: (count: number) => ` 及另外 ${count} 项`,
    comma: '、',
    about: (names: string, text: string) => t`对于${names}：${text}`,
  },
};

/** The effects that a flag selects have no name that the user knows. */
const TITLES = new Map([
  ['effects', '--effects'],
  ['stdout', '--effects-stdout'],
]);

/** A sentence that applies only to these effects. */
export function about(effects: readonly string[], text: string, lang: Language): string {
  return WORDS[lang].about(listOf(effects, lang), text);
}

export function listOf(effects: readonly string[], lang: Language = 'en'): string {
  const shown = effects.slice(0, NAMES_SHOWN_MAX).map((name) => TITLES.get(name) ?? name);
  const { comma, more } = WORDS[lang];
  return shown.join(comma) + (effects.length > shown.length ? more(effects.length - shown.length) : '');
}

/** One sentence for the effects that share a remedy. */
export function remediesFor(effects: readonly Exposed[], history: History, lang: Language): string[] {
  const { stores } = scenarioOf(history).setup;
  const remedyOf = ({ name, kind }: Exposed): string =>
    PHRASES[lang].grammar.joined([
      idempotenceOf(stores?.[name], lang) ?? REMEDIES[kind][lang],
      ...(kind === 'call' && hasSeveralCalls(history) ? [WORDS[lang].severalCalls] : []),
    ]);
  return [...groupBy(effects, remedyOf)].map(([remedy, own]) =>
    about(
      own.map(({ name }) => name),
      remedy,
      lang,
    ),
  );
}

/** What follows a fix that makes these effects repeat. */
export function cautionFor(effects: readonly Exposed[], history: History, lang: Language): string[] {
  return effects.length === 0 ? [] : [WORDS[lang].repeats, ...remediesFor(effects, history, lang)];
}

/** The effects that had duplicates which their guarantee allows. */
export function repeatedIn(effects: readonly EffectResult[]): string[] {
  return effects.flatMap(({ name, observed }) => (observed === 'at least once' ? name : []));
}

/** What to do after a pass with such duplicates. A result does not tell whether a call had a key that changed. */
export function stepAfterRepeats(effects: readonly EffectResult[]): string | undefined {
  const repeated = repeatedIn(effects);
  const calls = repeated.filter((name) => kindOf(name, []) === 'call');
  const mails = repeatedIn(effects.filter(isMail));
  const others = repeated.filter((name) => !calls.includes(name) && !mails.includes(name));
  const flags = calls.slice(0, NAMES_SHOWN_MAX).map((name) => `--expect ${shellQuoted(`${name}=exactly-once`)}`);
  const steps = [
    calls.length > 0 &&
      `If duplicates in ${listOf(calls)} do harm, give each call an Idempotency-Key that is derived from the message's id, and check with ${flags.join(' ')}.`,
    mails.length > 0 &&
      `A mail cannot be sent exactly once. If a rare loss is better than a duplicate, record the id before sending, and check with --expect ${shellQuoted(`${mails[0]}=at-most-once`)}.`,
    others.length > 0 &&
      `Make sure that duplicates in ${listOf(others)} do no harm, or add --expect ${shellQuoted(`${others[0]}=exactly-once`)}.`,
  ];
  return steps.filter(Boolean).join(' ') || undefined;
}
