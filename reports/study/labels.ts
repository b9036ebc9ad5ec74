/**
 * Translates the text in run data, which is English. Each lab has a dictionary in its `lesson.zh.md`, and a
 * question's `labels` section can add lines such as `- look up, then insert = 先查后插`.
 *
 * Numbers, setting names and common units need no translation. Other text without a translation stays English.
 */
import type { ChartSpec } from '../chart-spec.ts';
import { keyOf, type Labels, translated } from '../language/label.ts';
import { type Bilingual, type Language, perLanguage } from '../language/languages.ts';
import type { LabRunData, Table } from '../run-data.ts';
import { pairsOf, type QuestionText } from '../template.ts';
import { translationsOf } from './lesson-file.ts';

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
  ['third-party clients', '第三方客户端'],
  ['library of each system', '各系统自己的客户端库'],
  ['the lab has no conclusion for this claim with these parameters', '在这组参数下，实验对这个说法没有结论'],
  ['the bug, with your values', '有缺陷的版本（使用你的参数）'],
  ['the fix, with your values', '修复后的版本（使用你的参数）'],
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

/** The words that timelines and lane charts add to their data. */
const drawnWords = {
  time: '时间',
  message: '消息',
  'message lost': '消息丢失',
  commit: '提交',
  effect: '业务生效',
  fault: '故障',
  crash: '宕机',
  healed: '恢复',
  note: '说明',
  violation: '出错',
  'operation, ok': '操作成功',
  'operation, failed': '操作失败',
  'operation, outcome unknown': '操作结果未知',
  'as expected': '正常',
  'duplicate or late': '重复或迟到',
  other: '其他',
  event: '事件',
} as const;

/** Whether a label is the same in every language, such as `acks=1` or `p99`. */
function isShared(text: string): boolean {
  if (!/\p{L}/u.test(text) || sharedUnits.has(text)) return true;
  return /^[\w./:@+-]*[=._:\d][\w./:=@+-]*$/.test(text);
}

/** The dictionary of a lab, with the common labels. */
export function labLabels(lab: string, language: Language): Labels {
  return new Map(language === 'en' ? [] : [...common, ...translationsOf(lab, language)]);
}

/** The dictionaries of the labs that a text quotes, and its own labels. */
export function labelsOf(text: QuestionText, problems: string[] = []): Labels {
  return new Map([
    ...(text.labLabels ?? (text.parts.has('labels') ? common : [])),
    ...pairsOf(text, 'labels', problems),
  ]);
}

function mapped<T>(value: T, change: (text: string) => string, isWord: boolean): T {
  if (typeof value === 'string') return (isWord ? change(value) : value) as T;
  if (Array.isArray(value)) return value.map((entry) => mapped(entry, change, isWord)) as T;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, entry]) => [name, mapped(entry, change, wordProperties.has(name))]),
  ) as T;
}

/** A text of a lab in both languages. */
export function translate(lab: string, text: string): Bilingual {
  return perLanguage((language) => translated(text, labLabels(lab, language)) ?? text);
}

export function labelled<T extends ChartSpec | Table>(spec: T, labels: Labels): T {
  const own = mapped(spec, (text) => translated(text.trim(), labels) ?? text, false);
  // English has no labels.
  const addsWords = labels.size > 0 && 'type' in spec && (spec.type === 'timeline' || spec.type === 'lanes');
  return addsWords ? { ...own, translations: drawnWords } : own;
}

/** A run with the text of its report translated. */
export function translatedRun(run: LabRunData, language: Language): LabRunData {
  if (language === 'en') return run;
  const labels = labLabels(run.lab, language);
  const own = new Map(Object.entries(run.chinese ?? {}));
  const translate = (text: string): string => translated(text.trim(), labels) ?? own.get(text) ?? text;
  const each = <T>(entries: Readonly<Record<string, T>>, change: (entry: T) => T): Record<string, T> =>
    Object.fromEntries(Object.entries(entries).map(([name, entry]) => [name, change(entry)]));
  return {
    ...run,
    title: translate(run.title),
    claims: run.claims.map((claim) => ({ ...claim, text: claim[language] ?? claim.text })),
    verdicts: run.verdicts.map((row) => ({
      ...row,
      client: common.get(row.client) ?? row.client,
      scope: translate(row.scope),
      scenario: row.scenario === undefined ? undefined : translate(row.scenario),
    })),
    witnesses: each(run.witnesses, ({ title, told, ...witness }) => ({
      ...witness,
      title: translate(title),
      // The message of a check function is English.
      told: told && { ...told, [language]: { ...told[language], outcome: translate(told[language].outcome) } },
    })),
    cures: run.cures && each(run.cures, (fixed) => ({ ...fixed, title: translate(fixed.title) })),
    charts: each(run.charts, (chart) => ({ ...labelled(chart, labels), source: '' })),
    tables: each(run.tables, (table) => labelled(table, labels)),
    price: run.price?.map((row) => ({ ...row, metric: translate(row.metric) })),
    limits: run.limits.map(translate),
  };
}

/** The labels of a chart or table that have no translation. */
export function missingLabels(spec: ChartSpec | Table, labels: Labels): string[] {
  const missing = new Set<string>();
  mapped(
    spec,
    (text) => {
      const words = text.trim();
      if (!isShared(words) && translated(words, labels) === undefined) missing.add(keyOf(words));
      return text;
    },
    false,
  );
  return [...missing];
}
