/** Chooses the series to keep, so that no record counts twice: no copies, and no total beside its parts. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { POLL_RECORDS } from '../../live/stalls.ts';
import type { Series } from '../readings.ts';
import { listed, quoted } from './messages.ts';
import type { Sheet } from './sheet.ts';

export interface Candidate extends Series {
  readonly name: string;
  readonly rest: string;
  /** By how much the last committed offset is beyond the log end offset. */
  readonly excess: number;
  /** Whether it has an owner in the reading before the last. */
  readonly hadMember: boolean;
}

/** Formatted values have three digits. */
const ROUNDING = 0.01;
/** Two exporters, or two queries, read the offsets at different moments. */
const DRIFT = 0.1;

const namesOf = (series: readonly Candidate[]): string => listed(series.map(({ name }) => name || 'total'));

function sumOf(series: readonly Candidate[]): Float64Array {
  return series[0]!.lags.map((_, at) => series.reduce((sum, { lags }) => sum + (lags[at] || 0), 0));
}

function agree(a: Float64Array, b: Float64Array, tolerance: number): boolean {
  let [difference, size] = [0, 0];
  for (let at = 0; at < a.length; at++) {
    difference += Math.abs(a[at]! - b[at]!) || 0;
    size += Math.max(a[at]!, b[at]!) || 0;
  }
  return difference <= tolerance * size;
}

export function withoutOverlaps(all: readonly Candidate[], sheet: Sheet): Candidate[] {
  const series = withoutTotals(withoutCopies(selected(all, sheet)), sheet);
  const unknown = series.filter(({ partition, rest }) => partition === null && rest !== '');
  if (unknown.length > 0 && series.length > 1) {
    sheet.remark(
      `${namesOf(series)} are added up as parts of one group's lag. To read only one, name it with --group or --topic.`,
      `${namesOf(series)} 按同一个消费组的积压相加。如果只需要其中一个，请用 --group 或 --topic 指定。`,
    );
  } else if (unknown.length > 0 && !/lag/i.test(unknown[0]!.name))
    sheet.remark(`${namesOf(series)} is read as a lag in records.`, `${namesOf(series)} 按积压条数读取。`);
  return series;
}

/** Applies `--group` and `--topic` to legends, which do not say what they name. */
function selected(all: readonly Candidate[], { flags, groups, topics, remark }: Sheet): readonly Candidate[] {
  let series = all;
  for (const [flag, labeled] of [
    ['group', groups],
    ['topic', topics],
  ] as const) {
    const wanted = flags[flag];
    if (wanted === undefined) continue;
    if (labeled.size > 0) {
      if (flag === 'topic') series = series.filter(({ topic }) => topic !== null);
      continue;
    }
    const legends = series.filter(({ partition, rest }) => partition === null && rest !== '');
    const named = legends.filter(
      ({ rest }) => rest === wanted || rest.split(/_lag\b|\blag_|[^\p{L}\w.-]+/u).includes(wanted),
    );
    if (named.length > 0) series = named;
    else if (legends.length > 1)
      throw new UsageError(`--${flag} ${quoted(wanted)}: the series are named ${namesOf(legends)}`);
    else if (flag === 'topic')
      remark('The readings name no topic, so --topic excludes nothing.', '读数中没有主题名，--topic 未过滤任何数据。');
  }
  return series;
}

function withoutCopies(series: readonly Candidate[]): Candidate[] {
  const kept = new Map<string, Candidate>();
  for (const each of series) {
    const key = JSON.stringify([each.topic, each.partition, each.rest]);
    const first = kept.get(key);
    kept.set(key, first === undefined ? each : merged(first, each));
  }
  return [...kept.values()];
}

function merged(first: Candidate, second: Candidate): Candidate {
  if (!agree(first.lags, second.lags, DRIFT)) {
    throw new UsageError(
      `Two series, ${quoted(first.name)} and ${quoted(second.name)}, name the same lag but have different values. ` +
        'Export one cluster, with the topic and the partition in each name',
    );
  }
  const sourceAt = (at: number): Candidate => (Number.isNaN(first.lags[at]) ? second : first);
  return {
    ...sourceAt(first.lags.length - 1),
    lags: first.lags.map((_, at) => sourceAt(at).lags[at]!),
    ends: (first.ends ?? second.ends)?.map((_, at) => sourceAt(at).ends?.[at] ?? Number.NaN) ?? null,
    starts: (first.starts ?? second.starts)?.map((_, at) => sourceAt(at).starts?.[at] ?? Number.NaN),
  };
}

function withoutTotals(all: readonly Candidate[], sheet: Sheet): Candidate[] {
  const { remark } = sheet;
  const kept = new Set(all);
  const dropped: Candidate[] = [];
  const sums = all.filter(({ partition }) => partition === null);
  const topics = new Set(
    all.flatMap(({ topic, partition, rest }) => (partition !== null || rest !== '' ? [topic] : [])),
  );
  const topicOf = ({ topic, rest }: Candidate): string | undefined =>
    (rest === '' ? [topic] : topic === null ? rest.split(/\s+/) : []).find((word) => topics.has(word)) ?? undefined;
  const ofGroup = sums.filter(({ topic, rest }) => topic === null && rest === '');
  for (const total of [...sums.filter(topicOf), ...ofGroup]) {
    const topic = topicOf(total);
    const parts = [...kept].filter((each) => each !== total && (topic === undefined || each.topic === topic));
    if (parts.length === 0) continue;
    if (agree(total.lags, sumOf(parts), 2 * ROUNDING)) {
      kept.delete(total);
      dropped.push(total);
      continue;
    }
    const exceeds = sumOf(parts).at(-1)! > (1 + DRIFT) * total.lags.at(-1)! + POLL_RECORDS;
    for (const part of parts) {
      kept.delete(part);
      const lags = part.lags.filter(Number.isFinite);
      if (exceeds || lags.at(-1)! > lags[0]! + POLL_RECORDS) sheet.omit('total-only', part.name);
    }
    const [whole, others] = [namesOf([total]), namesOf(parts)];
    remark(
      `${whole} is not the sum of ${others}, so only ${whole} is read.`,
      `${whole} 不等于 ${others} 之和，因此只读取 ${whole}。`,
    );
  }
  // A total with any other name is half of the sum of everything.
  const half = sumOf([...kept]).map((sum) => sum / 2);
  const tolerance = kept.size > 2 ? ROUNDING / 2 : 0;
  const total = sums.find(
    (each) => kept.has(each) && each.topic === null && each.lags.some(Boolean) && agree(each.lags, half, tolerance),
  );
  if (total !== undefined && kept.delete(total)) dropped.push(total);
  if (dropped.length > 0)
    remark(
      `Left out as a sum of other series: ${namesOf(dropped)}.`,
      `${namesOf(dropped)} 是其他序列之和，未重复计入。`,
    );
  return [...kept];
}
