/** The counts, durations and names that the sentences of a plan are built from, in both languages. */
import { counted, formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import { concat, en, type Part } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';

const NOUNS = {
  ...{ broker: '台 broker', core: '核', zone: '个可用区', topic: '个主题', partition: '个分区', replica: '个副本' },
  ...{ 'partition replica': '个分区副本', consumer: '个消费者', 'consumer group': '个消费者组' },
  ...{ day: '天', month: '个月', year: '年' },
};

export function count(amount: number, noun: keyof typeof NOUNS): Bilingual {
  return { en: counted(amount, noun), zh: `${formatNumber(amount)} ${NOUNS[noun]}` };
}

/** In seconds, minutes or hours. */
export function shortDuration(seconds: number): Bilingual {
  const [size, unit] = seconds >= 7200 ? [3600, '小时'] : seconds >= 600 ? [60, '分钟'] : [1, '秒'];
  return { en: formatQuantity(seconds, 's'), zh: `${formatNumber(seconds * (1 / size))} ${unit}` };
}

const LIMITS = {
  'disk-size': '磁盘容量',
  'disk-throughput': '磁盘吞吐',
  network: '网络',
  cpu: 'CPU',
  partitions: '分区副本数',
  availability: '可用性',
  consumers: '消费能力',
  'partition-throughput': '单分区吞吐',
  'partition-size': '单分区大小',
};

export const limitText = (name: keyof typeof LIMITS): Bilingual => ({ en: name, zh: LIMITS[name] });

/** Lists the first few names, and counts the rest. */
export function namesText(names: readonly Part[], shownMax: number = 5): Bilingual {
  const more = names.length - shownMax;
  const shown = names.slice(0, shownMax).flatMap((name, at) => [at > 0 && en`, `.zh`、`, name]);
  return concat(...shown, more > 0 && en` and ${more} more`.zh`（另有${more}个）`);
}

/** Follows the first of `total` topics to which a sentence applies. */
export function andOthers(total: number): Part {
  return total > 1 && en` (and ${total - 1} more)`.zh`（另有${total - 1}个类似）`;
}

export const TIERED_STORAGE: Bilingual = en`tiered storage`.zh`分层存储`;
