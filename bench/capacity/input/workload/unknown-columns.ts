/** Decides whether an unknown column may be left out, and says what it could be called instead. */

import { isUnlimited } from '@mqlab/core/support/units.ts';
import { flagOf, TOPIC_FIELDS } from '../topic-fields.ts';
import { wordsOf } from './columns.ts';

/** The words that suggest a field, with a valid name for it. The first match decides. */
const HINTS: readonly (readonly [words: string, name: string])[] = [
  ['local tiered hot 本地 分层', 'Local retention (hours)'],
  ['retention retain keep kept ttl expiry expire history days hours 保留 保存 过期', 'Retention (days)'],
  ['insync isr', 'Min insync replicas'],
  ['replication replicas copies rf 副本', 'Replicas'],
  ['peak burst spike 峰', 'Peak factor" or "Peak (MB/s)'],
  ['compression compressed codec 压缩', 'Compression" or "Compression ratio'],
  ['compaction compacted cleanup policy 清理', 'Cleanup policy" or "Compacted size (GB)'],
  ['batch batching 批', 'Batch size (KB)'],
  ['linger', 'Linger (ms)'],
  ['processing 处理', 'Processing time (ms)'],
  ['egress outbound out reads 读', 'Egress (MB/s)'],
  ['consumers groups subscribers readers fanout 消费', 'Consumer groups'],
  ['producers publishers writers 生产', 'Producers'],
  ['keys keyed cardinality', 'Keys" or "Keyed'],
  [
    'size bytes payload storage kb mb gb tb kib mib gib tib 大小 容量',
    'Message size (KB)" or "Max size per partition (GB)',
  ],
  ['partitions shards 分区', 'Partitions'],
  ['messages records events qps tps rps eps 消息', 'Messages per second" or "Messages per day'],
  ['ingress ingest inbound throughput rate volume traffic load writes bandwidth 量 写', 'Ingress (MB/s)'],
];

/** Whether one letter is added, dropped or replaced. */
function isMisspelled(word: string, known: string): boolean {
  const at = [...word].findIndex((letter, i) => letter !== known[i]);
  const [rest, knownRest] = [word.slice(at), known.slice(at)];
  return at > 0 && (rest.slice(1) === knownRest.slice(1) || rest.slice(1) === knownRest || rest === knownRest.slice(1));
}

function resembles(word: string, known: string): boolean {
  if (word === known || (/^\p{Script=Han}/u.test(known) && word.includes(known))) return true;
  if (word.length < 3 || known.length < 4) return false;
  const isContraction = !/[aeiou]/.test(word) && new RegExp(`^${[...word].join('.*')}`).test(known);
  const sharesStem = known.length > 5 && word.includes(known.slice(0, 6));
  return known.startsWith(word) || isContraction || sharesStem || (word.length > 4 && isMisspelled(word, known));
}

function suggestionFor(name: string): string | undefined {
  const words = wordsOf(name);
  return HINTS.find(([known]) => known.split(' ').some((each) => words.some((word) => resembles(word, each))))?.[1];
}

const SETTING = /^(gzip|snappy|lz4|zstd|compact(ed)?(\W+delete)?)$/i;
const VALUE = /^([~≈<>≤≥x× ]*\.?\d|(yes|no|y|n|true|false|delete|是|否)$)/i;

/** Whether leaving the column out could change the plan. A column of names, such as "Consumer team", cannot. */
export function resemblesField(name: string, cells: readonly string[]): boolean {
  if (cells.some((cell) => SETTING.test(cell))) return true;
  return suggestionFor(name) !== undefined && cells.some((cell) => VALUE.test(cell) || isUnlimited(cell));
}

export function suggestionText(name: string): string {
  const suggestion = suggestionFor(name);
  return suggestion === undefined ? '' : ` (did you mean "${suggestion}"?)`;
}

export const VALID_NAMES = `Valid names: ${['name', ...TOPIC_FIELDS].map((each) => flagOf(each).slice(2)).join(', ')}`;
