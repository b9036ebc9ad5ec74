/**
 * Translates the labels of charts and tables, which are English in run data. A question's `labels` section has one line
 * per label, such as `- look up, then insert = 先查后插`. A `#` matches any number.
 *
 * Numbers, setting names and common units need no translation. `missingLabels` reports every other untranslated label.
 */
import type { ChartSpec } from '../chart-spec.ts';
import type { Table } from '../run-data.ts';
import { pairsOf, type QuestionText } from '../template.ts';

export type Labels = ReadonlyMap<string, string>;

/** The properties of charts and tables that hold text for the reader. */
const wordProperties = new Set([
  'title',
  'caption',
  'note',
  'name',
  'unit',
  'label',
  'text',
  'group',
  'categories',
  'columns',
  'rows',
  'lanes',
]);
const sharedUnits = new Set([
  'ms',
  's',
  'µs',
  'us',
  'ns',
  'min',
  'h',
  'MB/s',
  'GB/s',
  'KB',
  'MB',
  'GB',
  'TB',
  'B',
  'bytes',
  'bytes/s',
]);

/** Translations of labels that many charts share. */
const common: Labels = new Map([
  ['records/s', '条/秒'],
  ['records', '条'],
  ['record', '条'],
  ['messages', '条'],
  ['messages/s', '条/秒'],
  ['time', '时间'],
  ['throughput', '吞吐'],
  ['latency', '延迟'],
  ['offset', 'offset'],
  ['partition', '分区'],
  ['partitions', '分区'],
  ['key', 'key'],
  ['consumer', '消费者'],
  ['producer', '生产者'],
  ['broker', 'broker'],
  ['runs', '次运行'],
  ['lost', '丢失'],
  ['duplicated', '重复'],
  ['repeated', '重复'],
  ['once', '恰好一次'],
]);

/** Whether a label is the same in every language, such as `acks=1` or `p99`. */
function isShared(text: string): boolean {
  if (!/\p{L}/u.test(text) || sharedUnits.has(text)) return true;
  return /^[\w./:@+-]*[=._:\d][\w./:=@+-]*$/.test(text);
}

/** A text without a `labels` section translates nothing. */
export function labelsOf(text: QuestionText, problems: string[] = []): Labels {
  return new Map([...(text.parts.has('labels') ? common : []), ...pairsOf(text, 'labels', problems)]);
}

function mapped<T>(value: T, change: (text: string) => string, isWord: boolean): T {
  if (typeof value === 'string') return (isWord ? change(value) : value) as T;
  if (Array.isArray(value)) return value.map((entry) => mapped(entry, change, isWord)) as T;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, entry]) => [name, mapped(entry, change, wordProperties.has(name))]),
  ) as T;
}

const number = /\p{Nd}[\p{Nd}.,]*(?<![.,])/gu;

/** Returns the translation, or undefined if there is none. Numbers fill its `#` signs in order. */
function translated(text: string, labels: Labels): string | undefined {
  const whole = labels.get(text);
  if (whole !== undefined) return whole;
  const numbers = text.match(number) ?? [];
  let next = 0;
  return labels.get(text.replace(number, '#'))?.replace(/#/g, () => numbers[next++] ?? '');
}

export function labelled<T extends ChartSpec | Table>(spec: T, labels: Labels): T {
  return mapped(spec, (text) => translated(text.trim(), labels) ?? text, false);
}

/** The labels of a chart or table that have no translation. */
export function missingLabels(spec: ChartSpec | Table, labels: Labels): string[] {
  const missing = new Set<string>();
  mapped(
    spec,
    (text) => {
      const words = text.trim();
      if (!isShared(words) && translated(words, labels) === undefined) missing.add(words.replace(number, '#'));
      return text;
    },
    false,
  );
  return [...missing];
}
