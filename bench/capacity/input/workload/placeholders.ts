/** Reads cells that are empty or say `n/a` or `-`, and says what they were taken to mean. */

import { isUnlimited, namesMessages } from '@mqlab/core/support/units.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { DEFAULT_BATCHING } from '../../cpu/batching.ts';
import { PLAN_INPUTS } from '../../estimate/inputs.ts';
import { flagOf, type TopicField, type TopicTexts } from '../topic-fields.ts';

export const PLACEHOLDER = /^(-+|–|—|n\/?a|n\.a\.|not applicable|不适用)$/i;

const BUILT_IN: Readonly<Partial<Record<TopicField, Bilingual | string>>> = {
  bytes: String(PLAN_INPUTS.recordBytes),
  replicas: String(PLAN_INPUTS.replicas),
  consumerGroups: String(PLAN_INPUTS.consumerGroups),
  retention: '3d',
  peak: en`the average`.zh`平均值`,
  peakFactor: '1x',
  compression: en`none`.zh`不压缩`,
  partitions: en`as many as needed`.zh`自动计算`,
  producers: String(DEFAULT_BATCHING.producers),
  batchSize: String(DEFAULT_BATCHING.batchBytes),
  linger: `${DEFAULT_BATCHING.lingerMs}ms`,
};

const NAMES: typeof BUILT_IN = { bytes: en`message size`.zh`消息大小`, retention: en`retention`.zh`保留时间` };

const valueText = (value: Bilingual | string | boolean): Bilingual | string =>
  typeof value === 'object' ? value : String(value);

/** With these values, a topic property of Kafka leaves the choice to the producer or to the retention. */
const UNSET: Partial<Record<string, RegExp>> = { compression: /^producer$/i, localRetention: /^-[12]$/ };

/** A placeholder does not matter if this other field gives the value. */
const REPLACED_BY: Partial<Record<TopicField, TopicField>> = {
  consumerGroups: 'egress',
  peak: 'peakFactor',
  peakFactor: 'peak',
};

/** A retention time that does not apply to a topic with a size limit is unlimited. Other such cells are empty. */
export function withoutPlaceholders(fields: TopicTexts, defaults: TopicTexts): TopicTexts {
  const own = Object.fromEntries(
    Object.entries(fields).filter(
      ([field, text]) => !PLACEHOLDER.test(String(text)) && !UNSET[field]?.test(String(text)),
    ),
  );
  const { retentionBytes = '-1' }: TopicTexts = { ...defaults, ...own };
  return PLACEHOLDER.test(fields.retention ?? '') && !isUnlimited(retentionBytes) ? { ...own, retention: '-1' } : own;
}

function isCompacted(texts: TopicTexts): boolean {
  return (texts.keys ?? texts.compactedSize) !== undefined && !/delete/i.test(texts.cleanupPolicy ?? '');
}

function isUnused(field: TopicField, texts: TopicTexts): boolean {
  return (field === 'retention' && isCompacted(texts)) || (REPLACED_BY[field] ?? '') in texts;
}

/**
 * Returns the defaults that a topic got: for its empty cells, and for a missing value that sizes the disks.
 *
 * @param own The values that the topic has or implies.
 * @param texts As the plan uses them, with the defaults.
 */
export function defaultsOf(empty: readonly TopicField[], own: TopicTexts, texts: TopicTexts): Bilingual[] {
  const used = { ...BUILT_IN, ...texts };
  const isByCount =
    texts.ingress === undefined
      ? (texts.messagesPerSecond ?? texts.messagesPerDay) !== undefined
      : namesMessages(texts.ingress);
  const decisive: TopicField[] = isByCount || texts.keys !== undefined ? ['bytes', 'retention'] : ['retention'];
  const missing = decisive.filter((field) => texts[field] === undefined);
  const isPeakOnly =
    (texts.ingress ?? texts.messagesPerSecond ?? texts.messagesPerDay ?? texts.peakFactor) === undefined;
  const defaults = [...new Set([...empty, ...missing])]
    .filter((field) => own[field] === undefined && used[field] !== undefined && !isUnused(field, texts))
    .map((field) => {
      const name = NAMES[field] ?? flagOf(field).slice(2);
      const given = valueText(used[field]!);
      const value = field === 'bytes' && /^\d+$/.test(String(given)) ? en`${given} bytes`.zh`${given}字节` : given;
      return empty.includes(field)
        ? en`${name} is empty, so the default is assumed: ${value}`.zh`${name}为空，取默认值：${value}`
        : en`${name} is not given, so the default is assumed: ${value}`.zh`未给出${name}，默认${value}`;
    });
  const average = en`the average rate is not given, so the peak is assumed. A lower one needs less storage`
    .zh`未给出平均速率，按峰值计算。平均速率越低，所需存储越少`;
  return isPeakOnly && texts.peak !== undefined ? [...defaults, average] : defaults;
}

/**
 * Returns what was assumed for a topic's placeholders.
 *
 * @param fields As the file has them.
 * @param texts As the plan uses them, with the defaults.
 */
export function readingsOf(fields: TopicTexts, texts: TopicTexts): Bilingual[] {
  const used = { ...BUILT_IN, ...texts };
  const readings = (Object.keys(fields) as TopicField[]).flatMap((field) => {
    if (!PLACEHOLDER.test(String(fields[field])) || used[field] === undefined || isUnused(field, texts)) return [];
    const isEndless = field === 'retention' && isUnlimited(texts.retention ?? '');
    const value = isEndless ? en`unlimited`.zh`不限` : valueText(used[field]);
    const [name, cell] = [flagOf(field).slice(2), String(fields[field])];
    return [en`${name} "${cell}" was read as ${value}`.zh`${name}的“${cell}”按${value}处理`];
  });
  if (!isUnlimited(texts.retentionBytes ?? '-1') && texts.retention === undefined && !isCompacted(texts))
    readings.push(
      en`the default retention of ${BUILT_IN.retention!} applies beside the size limit. Write -1 for none`
        .zh`除大小限制外，默认的保留时间${BUILT_IN.retention!}也生效。不限时间请写 -1`,
    );
  return readings;
}
