/**
 * The translation mechanism, and the vocabulary that the study page, the playground and the console share. Each front
 * end adds its own strings with `defineWords`. All strings are plain text, not markup.
 */
import type { Language } from './languages.ts';

type Items = readonly (string | number)[];

const listEn = (items: Items): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

const en = {
  language: 'en' as Language,
  otherLanguage: '中文',
  list: listEn,
  capitalize: (text: string) => text.charAt(0).toUpperCase() + text.slice(1),
  /** For example `Kill: Broker 1`. */
  labeled: (label: string, text: string) => `${label}: ${text}`,
  back: 'Back',
  step: 'Step',
  play: 'Play',
  more: 'More',
  before: 'Before',
  after: 'After',
  broker: (id: number) => `Broker ${id}`,
  controller: 'Controller',
  controllerRole: 'elects leaders',
  partition: (id: number) => `partition ${id}`,
  leader: 'leader',
  leaderOf: (partitions: Items) => `leader of ${listEn(partitions)}`,
  outOfIsr: 'not in ISR',
  diskFull: 'disk full',
  processStates: {
    up: '',
    starting: 'starting',
    paused: 'paused',
    cut: 'disconnected',
    down: 'down',
    off: 'powered off',
  },
  log: (partition: number, records: string) => `Log of partition ${partition}: ${records || 'empty'}`,
  aboveHighWatermark: 'above the high watermark, so not yet visible to consumers',
  /** The value of a record, such as `order 17`. */
  recordValue: (value: string) => value,
  anomalies: { lost: 'lost', duplicated: 'duplicated', reordered: 'reordered' },
  harms: {
    lost: 'acknowledged but not in the log',
    unpaid: 'offset committed but never processed',
    'stored-twice': 'written to the log twice',
    'paid-twice': 'processed twice',
    overtaken: 'out of order',
  },
};

type Vocabulary = typeof en;

const zh: Vocabulary = {
  language: 'zh',
  otherLanguage: 'English',
  list: (items) => items.join('、'),
  capitalize: (text) => text,
  labeled: (label, text) => `${label}：${text}`,
  back: '上一步',
  step: '下一步',
  play: '播放',
  more: '更多',
  before: '修改前',
  after: '修改后',
  broker: (id) => `broker ${id}`,
  controller: 'controller',
  controllerRole: '负责选举 leader',
  partition: (id) => `分区 ${id}`,
  leader: 'leader',
  leaderOf: (partitions) => `分区 ${partitions.join('、')} 的 leader`,
  outOfIsr: '不在 ISR 中',
  diskFull: '磁盘已满',
  processStates: { up: '', starting: '启动中', paused: '已暂停', cut: '已断网', down: '已宕机', off: '已断电' },
  log: (partition, records) => `分区 ${partition} 的日志：${records || '空'}`,
  aboveHighWatermark: '在高水位之上，消费者还读不到',
  recordValue: (value) => value.replace(/^order (?=\d+$)/, '订单 '),
  anomalies: { lost: '丢失', duplicated: '重复', reordered: '乱序' },
  harms: {
    lost: '已确认，但日志里没有',
    unpaid: 'offset 已提交，但没有处理',
    'stored-twice': '重复写入',
    'paid-twice': '重复消费',
    overtaken: '乱序',
  },
};

/**
 * Defines the strings of a front end. The English table determines the type, so a missing translation does not compile.
 *
 * @returns A function that returns the shared vocabulary and these strings in a language.
 */
export function defineWords<T extends object>(tables: {
  readonly en: T;
  readonly zh: NoInfer<T>;
}): (language: Language) => Vocabulary & T {
  const merged = { en: { ...en, ...tables.en }, zh: { ...zh, ...tables.zh } };
  return (language) => merged[language];
}

export const vocabularyOf: (language: Language) => Vocabulary = defineWords({ en: {}, zh: {} });
