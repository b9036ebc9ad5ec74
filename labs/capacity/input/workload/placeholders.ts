/** Reads cells that are empty or say `n/a` or `-`, and says what they were taken to mean. */
import { DEFAULT_BATCHING } from '@mqlab/bench/capacity/cpu/batching.ts';
import { PLAN_INPUTS } from '@mqlab/bench/capacity/inputs.ts';
import { isUnlimited, namesMessages } from '@mqlab/bench/capacity/model/units.ts';
import { flagOf, type TopicField, type TopicTexts } from '@mqlab/bench/capacity/topic-fields.ts';

export const PLACEHOLDER = /^(-+|–|—|n\/?a|n\.a\.|not applicable|不适用)$/i;

const BUILT_IN: TopicTexts = {
  bytes: String(PLAN_INPUTS.recordBytes),
  replicas: String(PLAN_INPUTS.replicas),
  consumerGroups: String(PLAN_INPUTS.consumerGroups),
  retention: '3d',
  peak: 'the average',
  peakFactor: '1x',
  compression: 'none',
  partitions: 'as many as needed',
  producers: String(DEFAULT_BATCHING.producers),
  batchSize: String(DEFAULT_BATCHING.batchBytes),
  linger: `${DEFAULT_BATCHING.lingerMs}ms`,
};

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
export function defaultsOf(empty: readonly TopicField[], own: TopicTexts, texts: TopicTexts): string[] {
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
      const name = field === 'bytes' ? 'message size' : flagOf(field).slice(2);
      const value = field === 'bytes' && /^\d+$/.test(used.bytes!) ? `${used.bytes} bytes` : used[field];
      return `${name} is ${empty.includes(field) ? 'empty' : 'not given'}, so the default is assumed: ${value}`;
    });
  const average = 'the average rate is not given, so the peak is assumed. A lower one needs less storage';
  return isPeakOnly && texts.peak !== undefined ? [...defaults, average] : defaults;
}

/**
 * Returns what was assumed for a topic's placeholders.
 *
 * @param fields As the file has them.
 * @param texts As the plan uses them, with the defaults.
 */
export function readingsOf(fields: TopicTexts, texts: TopicTexts): string[] {
  const used = { ...BUILT_IN, ...texts };
  const readings = (Object.keys(fields) as TopicField[]).flatMap((field) => {
    if (!PLACEHOLDER.test(String(fields[field])) || used[field] === undefined || isUnused(field, texts)) return [];
    const value = field === 'retention' && isUnlimited(used.retention!) ? 'unlimited' : used[field];
    return [`${flagOf(field).slice(2)} "${fields[field]}" was read as ${value}`];
  });
  if (!isUnlimited(texts.retentionBytes ?? '-1') && texts.retention === undefined && !isCompacted(texts))
    readings.push(`the default retention of ${BUILT_IN.retention} applies beside the size limit. Write -1 for none`);
  return readings;
}
