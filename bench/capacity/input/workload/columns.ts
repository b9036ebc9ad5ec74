/** Recognizes the fields of a topic by the names that spreadsheets and Kafka's settings give them. */

import { secondsPer } from '@mqlab/core/support/units.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { TOPIC_FIELDS, type TopicField } from '../topic-fields.ts';

export type Field = TopicField | 'name';

export interface Column {
  readonly field: Field;
  /** The unit in the column's name. It applies to cells that have none. */
  readonly unit: string;
  /** Set if the name has a second reading. It says which one was chosen. */
  readonly reading?: Bilingual;
}

const MESSAGES = '(messages?|msgs?|records?|events?)';
const AVERAGE = '(avg|average|mean|daily)?';

const counted = (what: string): string => `(n|no|nr|num|number|count|total)?(of)?(${what})(count)?`;

const ABBREVIATIONS: readonly (readonly [short: RegExp, word: string])[] = [
  [/^(rep|repl|replic)$/, 'replication'],
  [/^(fac|fact|fctr)$/, 'factor'],
  [/^(ret|retn|reten|retent)$/, 'retention'],
  [/^(parts?|partn?s|ptns?)$/, 'partitions'],
  [/^(compr|compress)$/, 'compression'],
  [/^(cons|consum)$/, 'consumer'],
  [/^grps?$/, 'groups'],
  [/^(tput|thrpt|thruput)$/, 'throughput'],
  [/^sz$/, 'size'],
  [/^cnt$/, 'count'],
  [/^pk$/, 'peak'],
  [/^maximum$/, 'max'],
];

/** Splits a name into words in lower case, and spells out abbreviations. */
export function wordsOf(name: string): string[] {
  const words =
    name
      .replace(/(?<=[a-z])(?=[A-Z][a-z])/g, ' ')
      .toLowerCase()
      .match(/[\p{L}\p{N}]+/gu) ?? [];
  return words.map((word) => ABBREVIATIONS.find(([short]) => short.test(word))?.[1] ?? word);
}

/** Matched against the words of a name, without spaces and punctuation. */
const SYNONYMS: Readonly<Partial<Record<Field, string>>> = {
  name: '(kafka)?topic(name)?|主题(名称?)?|名称|topic名称?',
  ingress: `${AVERAGE}(ingress|ingest|throughput|write|produce|bytesin|datain|in)(rate|throughput)?|(平均)?(写入(流量|速率|吞吐量?)?|吞吐量?|流量)`,
  messagesPerSecond: `${AVERAGE}(${MESSAGES}(in)?(per)?s(ec(ond)?)?|(message|msg|record|event)rate|[qtre]ps)|每秒消息数`,
  messagesPerDay: `${AVERAGE}${MESSAGES}(per|a)?day|daily${MESSAGES}|每?[日天]消息[数量]`,
  bytes: `${AVERAGE}((${MESSAGES}|payload)(size|bytes|length|len)|(bytes|size)per${MESSAGES})|(avg|average|mean|typical)(size|bytes|length|payload)|size(avg|average|mean)|(平均)?(单条)?消息(平均)?(大小|长度)|(平均|单条)(大小|长度)`,
  peak: 'peak(ingress|throughput|rate|write|in)|max(ingress|throughput)|峰值(流量|写入)?',
  peakFactor: 'peak(ratio|multiplier|(to)?(avg|average)(ratio)?)|burstfactor|峰均比|峰值(系数|倍数)',
  replicas: `replica(tion)?factor|replication|rf|${counted('replicas?|copies')}|副本(数|因子)?`,
  minInsyncReplicas: 'min(imum)?(isrs?|insync(replicas?)?)|最[小少]同步副本数?',
  partitions: `${counted('partitions?')}|分区数?`,
  compression: 'compression(type|codec)|codec|压缩(算法|方式)?',
  compressionRatio: '压缩比',
  retention: 'retention(time|period)|ttl|保留(时间|时长|期)?',
  retentionBytes:
    'retentionsize(perpartitions?)?|(max(size|bytes)|sizelimit)(per)?partitions?|maxpartitions?size|partitions?sizelimit',
  cleanupPolicy: 'cleanup|清理策略',
  keys: '(unique|distinct|num)keys|keycount',
  egress: `${AVERAGE}(egress|read|consume|bytesout|dataout|out)(rate|throughput)?|读取流量`,
  consumerGroups: `${counted('groups|consumergroups?')}|fanout|消费者?组数?`,
  consumerMsPerRecord: 'processingtime',
  producers: `${counted('producers')}|producercount|生产者数?`,
};

const NAMES = (['name', ...TOPIC_FIELDS] as const).map(
  (field) => [field, new RegExp(`^(${field.toLowerCase()}|${SYNONYMS[field] ?? field})$`)] as const,
);

const squeezed = (text: string): string => wordsOf(text).join('');

const CONSUMERS = new RegExp(`^(${counted('consumers')}|consumercount|消费者数量?)$`);

function fieldOf(name: string): Field | undefined {
  const key = squeezed(name);
  // `messages` is not `message/s`.
  if (/^(avg|average|mean)?(message|msg|record|event)s$/.test(key) && !/\Ws$/.test(name)) return undefined;
  return NAMES.find(([, pattern]) => pattern.test(key))?.[0];
}

const SIZE = /^([kmgt]i?b|b|bytes?|字节)$/i;
const BYTE_RATE = /^([kmgt]i?)?(b|bytes?|bits?)(ps|[ _]?(\/|per|_)[ _]?\p{L}+)$/iu;
const MESSAGE_RATE = new RegExp(`^([km] ?)?(${MESSAGES}|条) ?(\\/|per) ?\\p{L}+$|^[qtre]ps$`, 'iu');

/** Returns the column if the unit can be one of this field. */
function withUnit(field: Field, written: string): Column | undefined {
  // An identifier has lost the case that tells bytes from bits. `mb_per_sec` is bytes, but `mbps` can be either.
  const cased = written.replace(/^[kmgt]b(?=_)/, (bytes) => bytes.toUpperCase()).replace(/^([kmg])bps$/, '$1b/s');
  const unit = cased
    .trim()
    .replace(/^in /, '')
    .replace(/[ _]per[ _]|_/, '/');
  if (unit === '') return { field, unit };
  const isRate = BYTE_RATE.test(unit) || MESSAGE_RATE.test(unit);
  if (field === 'retention' && SIZE.test(unit)) return { field: 'retentionBytes', unit };
  if (field === 'peak' && /^(x|×|factor)$/i.test(unit)) return { field: 'peakFactor', unit: '' };
  const fits = {
    rate: ['ingress', 'peak', 'egress', 'messagesPerSecond', 'messagesPerDay'].includes(field) && isRate,
    size: ['bytes', 'batchSize', 'retentionBytes', 'compactedSize'].includes(field) && SIZE.test(unit),
    time: ['retention', 'localRetention', 'linger', 'consumerMsPerRecord'].includes(field) && secondsPer(unit) > 0,
    multiple: /^(k|m|x|×|万|亿|thousand|million)$/i.test(unit),
  };
  if (Object.values(fits).includes(true)) return { field, unit };
  return /^(thousands|millions)$/i.test(unit) ? { field, unit: unit.slice(0, -1) } : undefined;
}

/** Some names mean the ingress only together with their unit, as `Rate (msg/s)` and `Daily volume (GB)` do. */
function columnWith(name: string, unit: string): Column | undefined {
  const key = squeezed(name);
  if (/^daily(volume|ingress|ingest|data)$/.test(key) && SIZE.test(unit)) return withUnit('ingress', `${unit}/day`);
  const field = fieldOf(name) ?? (/^(avg|average|mean)?(rate|load|traffic|volume|)$/.test(key) ? 'ingress' : undefined);
  return field && unit !== '' ? withUnit(field, unit) : undefined;
}

/** Reads names such as `peak-factor`, `Ingress (MB/s)`, `retention.ms` and `retentionDays`. */
export function columnOf(written: string): Column | undefined {
  const name = written.normalize('NFKC').replace(/\s+/g, ' ').trim();
  const bracket = /^(.*?) ?[([](.*)[)\]]$/.exec(name);
  const explicit = bracket === null ? undefined : columnWith(bracket[1]!, bracket[2]!);
  if (explicit !== undefined) return explicit;
  if (CONSUMERS.test(squeezed(name)))
    return {
      field: 'consumerGroups',
      unit: '',
      reading: en`consumer groups that each read every message, not as the members of one group`
        .zh`消费者组数（每组都读全部消息）处理，而不是一个组里的消费者数`,
    };
  if (BYTE_RATE.test(name)) return withUnit('ingress', name);
  const field = fieldOf(name);
  if (field !== undefined) return { field, unit: '' };
  for (const { index, 0: gap } of name.matchAll(/[ _.,-]+|(?<=[a-z])(?=[A-Z])|(?=[天小])/g)) {
    const column = columnWith(name.slice(0, index), name.slice(index + gap.length).replace(/数$/, ''));
    if (column !== undefined) return column;
  }
  return undefined;
}

/** Adds the column's unit to a cell that is a bare number. */
export function cellOf({ unit }: Column, text: string): string {
  const isBare = /^[\d.,_'\s]*\d(e[+-]?\d+)?$/i.test(text);
  return isBare && unit !== '' ? `${text} ${unit}` : text;
}

/** Whether a column only describes a topic, so that the plan does not need it. */
export function isRemark(name: string): boolean {
  return /^(notes?|comments?|remarks?|description|owner|team|service|备注|说明|负责人)$/.test(squeezed(name));
}

const OTHER_TOPIC_CONFIG = new RegExp(
  `^(${[
    'min.(cleanable|compaction)..+|max.(message.bytes|compaction..+)|message.(timestamp|format|downconversion)..+',
    '(segment|flush|index|unclean|remote|confluent)..+|(leader|follower).replication..+|preallocate',
    'delete.retention.ms|file.delete.delay.ms|compression..+.level|local.retention.bytes',
  ].join('|')})$`,
);

/** Whether a name is a topic property of Kafka that the model does not use, such as `segment.bytes`. */
export function isOtherTopicConfig(name: string): boolean {
  return /^[a-z\d._-]+$/.test(name) && OTHER_TOPIC_CONFIG.test(name);
}

export function readingNotes(name: string, column: Column | undefined): Bilingual[] {
  const reading = column?.reading;
  return reading === undefined ? [] : [en`"${name}" was read as ${reading}.`.zh`“${name}”按${reading}。`];
}

export function ignoredFieldsNotes(names: readonly string[]): Bilingual[] {
  const listed = names.map((name) => `"${name}"`).join(', ');
  return names.length === 0 ? [] : [en`Ignored fields of the workload: ${listed}.`.zh`已忽略的字段：${listed}。`];
}
