/** Reads what the name of a column or of a series says: what it measures, and for which partition. */
import type { Identity, Measure } from './sheet.ts';

export interface Meaning extends Identity {
  /** `unnamed` is a legend that says nothing about its unit. `other` is not a number of waiting records. */
  readonly measure: Measure | 'unnamed' | 'other';
}

const LABELS = {
  group: /^((kafka )?consumer ?)?group( ?id| name)?$|^消费者?组$/,
  topic: /^topic( name)?$|^主题$/,
  partition: /^partition( id| number)?$|^(qid|queue id|分区|队列)$/,
  member: /^(consumer|member)( id)?$|^owner$/,
  broker: /^broker( name)?$/,
  name: /^(series|metric|name|legend|label|field|metric name|series name|指标)$/,
  origin: /^(instance|job|cluster( name)?|namespace|env|service|endpoint|container)$/,
} as const;
export type Label = keyof typeof LABELS;

/** Splits `SumOffsetLag` and `lag_seconds` into lowercase words. */
export function spaced(name: string): string {
  return name
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^\p{L}\d/%]+/gu, ' ')
    .trim();
}

export function labelOf(name: string): Label | undefined {
  const words = spaced(name);
  return (Object.keys(LABELS) as Label[]).find((label) => LABELS[label].test(words));
}

const LAG = /lags?\b(?<!flags?)|\b(backlog|diff|behind|pending)\b|积压|堆积/;
const OTHER_UNIT =
  /\b(s|secs?|seconds?|ms|millis\w*|minutes?|hours?|time|age|latency|delay|i?rate|per (s|m|h)\w*|[a-z]ps|throughput|delta|deriv|increase|change|growth|[kmg]i?b|bytes|percent|pct|ratio|threshold|limit|cpu|memory|replicas|consumers|members|pods)\b|\/(s|sec|min)\b|%|秒|速率|耗时|时间|时长/;
const TRAFFIC =
  /\b(produced|consumed|processed|sent|received|incoming|outgoing|errors|partitions|threads|workers)$|^(messages )?(in|out)$/;
const STATISTIC = /\b(max|min|avg|mean|median|average|maximum|minimum|p9\d)\b|最大|平均/;
const END =
  /\b((log )?end|latest|newest|broker|max|topic partition current) offsets?\b|\b(high ?water ?mark|log size|log end|leo)\b|^end$/;
const START =
  /\b((log )?start|earliest|oldest|first|min|begin(ning)?) offsets?\b|\b(low ?water ?mark|log start)\b|^start$/;
const COMMITTED = /\b(current|committed|consumer|group) offsets?\b|^(offset|committed|current)$/;
/** A name of only these words stands for the whole group. */
const GENERAL =
  /\b(kafka|consumer|consumergroup|group|lags?|backlog|diff|grand|total|sum|all|overall|value|records|messages|msgs|count|offsets?|by|of|topics?|partitions?)\b|消息|积压量?|堆积量?|[合总]计|总/g;
const PAIR = /([a-z_][\w.]*)\s*[=:]\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,;(){}"]+))/gi;
const PARTITION = /(?:^|[\s_/:,.-])(?:partition|part|p|分区)[\s_#-]*(\d{1,6})(?![a-z\d])/i;
const TOPIC_PARTITION = /^(?:([\w.-]*[a-z][\w.-]*?)(?:\s?[-/:[]\s?|[ _]))?(\d{1,5})\]?$/i;
const NAME_CHARACTERS_MAX = 2000;

/** @param given The labels that other columns of the row supply. */
export function meaningOf(name: string, given: Partial<Record<Label, string>> = {}): Meaning {
  const labels = { ...given };
  const unknown: string[] = [];
  let text = name.slice(0, NAME_CHARACTERS_MAX).replace(PAIR, (pair, key: string, inQuotes?: string, bare?: string) => {
    const [label, value] = [labelOf(key), inQuotes ?? bare!];
    if (label === 'name') return value;
    if (label === undefined && !pair.includes('=')) return pair;
    if (label === undefined || label === 'member') unknown.push(pair);
    else labels[label] = label === 'origin' ? `${labels.origin ?? ''} ${pair}` : value;
    return '';
  });
  text = text.replace(/[{(][\s,]*[})]/g, '').trim();
  // The legend of kafka_exporter's dashboard.
  if (/^\S+ \(topic: \S+\)$/.test(name) && !LAG.test(spaced(text))) [labels.group, text] = [text, ''];
  if (/^\S+ \(partition: \d+\)$/.test(name) && !LAG.test(spaced(text))) [labels.topic, text] = [text, ''];
  const path = /^([\w.-]+)( - | ?[/|:] ?)([\w.-]+)\2(\d+)$/.exec(text);
  if (path !== null) [labels.group, labels.topic, labels.partition, text] = [path[1]!, path[3]!, path[4]!, ''];
  if (labels.partition === undefined && !/\bp9\d\b.*lag|lag.*\bp9\d\b/.test(spaced(text).replace(/^lag p/, ''))) {
    const withoutLag = text.replace(/^lag[\s_:-]+|[\s_]\(?lag\)?$/i, '');
    const [, topic, partition] =
      TOPIC_PARTITION.exec(
        withoutLag
          .replace(PARTITION, ' $1')
          .replace(/[\s,/-]+ /, ' ')
          .trim(),
      ) ?? [];
    if (partition !== undefined && !(LAG.test(spaced(text)) && OTHER_UNIT.test(spaced(text)))) {
      labels.partition = partition;
      if (topic !== undefined) labels.topic ??= topic;
      text = withoutLag === text ? '' : 'lag';
    }
  }
  const words = spaced(text);
  // `rate-limiter` is the name of a group or a topic, and `consume-rate` is a unit.
  const isName =
    /^[a-z\d]+([.-][a-z\d]+)+$/.test(text) &&
    !LAG.test(words) &&
    measureOf(words.split(' ').at(-1)!, false) === 'unnamed';
  const partition = /^\d+(\.0+)?$/.test(labels.partition ?? '') ? Number(labels.partition) : null;
  const specific = words.replace(START, '').replace(END, '').replace(COMMITTED, '').replace(GENERAL, '').trim();
  const isTotal = (value = ''): boolean => /^(|-1?|\*|_*(total|all|sum)_*|[合总]计)$/i.test(value);
  const rest = partition === null ? [specific && text, !isTotal(labels.partition) && labels.partition, ...unknown] : [];
  return {
    measure: isName && !END.test(words) ? 'unnamed' : measureOf(words, partition !== null),
    group: labels.group || null,
    topic: partition === null && isTotal(labels.topic) ? null : labels.topic || null,
    partition,
    rest: [labels.broker, ...rest].filter(Boolean).join(' '),
    origin: [labels.origin, specific, ...unknown].filter(Boolean).join(' '),
  };
}

function measureOf(words: string, isPartition: boolean): Meaning['measure'] {
  if (OTHER_UNIT.test(words)) return 'other';
  // The largest lag of any partition is not the lag of the group.
  const isStatistic = STATISTIC.test(words) && !isPartition && !/\b(sum|total)\b/.test(words);
  if (LAG.test(words)) return isStatistic ? 'other' : 'lag';
  if (START.test(words)) return 'start';
  if (END.test(words)) return 'end';
  if (COMMITTED.test(words)) return 'committed';
  return isStatistic || TRAFFIC.test(words) || /\boffsets?\b/.test(words) ? 'other' : 'unnamed';
}
