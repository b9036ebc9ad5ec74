/**
 * The finding of a sweep.
 *
 * Invariant: a flat stretch of the curve proves nothing, because every queue count hashes the keys differently. Only
 * the limit of the hottest key shows that more queues cannot help.
 */
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Series } from '../../kit/experiment/experiment.ts';
import { PARAMETERS } from './parameters.ts';

type Sentence = { readonly en: string; readonly zh: string };

/** A prediction. Measurements on real threads are too noisy to locate a threshold. */
interface Point {
  readonly label: string;
  readonly rate: number;
}

/** A gain of at most this much counts as none. */
const GAIN_PERCENT = 10;

const isNear = ({ rate }: Point, limit: number): boolean => rate * (1 + GAIN_PERCENT / 100) >= limit;
const fastest = (points: readonly Point[]): Point => points.reduce((a, b) => (b.rate > a.rate ? b : a));

export function answer(series: Series): Sentence | undefined {
  const points = series.points.map(({ value }) => pointAt(series, Number(value)));
  if (series.parameter === 'queue-size') return enoughCapacity(series, points);
  if (series.parameter !== 'queues') return undefined;
  const first = enoughQueues(series, points);
  const second = dip(points);
  return second === undefined ? first : { en: `${first.en} ${second.en}`, zh: first.zh + second.zh };
}

function pointAt({ label, predictAt }: Series, value: number): Point {
  return { label: label(value), rate: Number(predictAt(value).throughput) };
}

/** Names only a swept count. A count in between may be faster, but only by the luck of its hash values. */
function enoughQueues(series: Series, points: readonly Point[]): Sentence {
  const limit = Number(series.predictAt(1).keyLimit);
  const cap: Sentence = {
    en: `The hottest key limits any number of queues to ${formatNumber(limit)} records/s.`,
    zh: `无论多少个队列，最热的 key 都把吞吐限制在 ${formatNumber(limit)} 条/秒以内。`,
  };
  const enough = points.find((point) => isNear(point, limit));
  if (enough === undefined) {
    const { label, rate } = fastest(points);
    const percent = Math.round((100 * rate) / limit);
    return {
      en: `More queues can still help. ${cap.en} The best point, ${label}, reaches ${percent}% of that.`,
      zh: `再加队列仍可能提速。${cap.zh}最快的 ${label} 达到了它的 ${percent}%。`,
    };
  }
  const percent = Math.ceil((100 * limit) / enough.rate - 100 - 1e-9);
  return {
    en: `Beyond ${enough.label}, more queues gain ${percent > 0 ? `at most ${percent}%` : 'nothing'}. ${cap.en}`,
    zh: `超过 ${enough.label} 后再加队列${percent > 0 ? `最多提升 ${percent}%` : '没有收益'}。${cap.zh}`,
  };
}

/** The first point that is clearly slower than one with fewer queues. */
function dip(points: readonly Point[]): Sentence | undefined {
  for (const [at, point] of points.entries()) {
    const best = fastest(points.slice(0, at + 1));
    if (isNear(point, best.rate)) continue;
    return {
      en: `Hash collisions make ${point.label} slower than ${best.label}.`,
      zh: `由于哈希冲突，${point.label} 反而比 ${best.label} 慢。`,
    };
  }
  return undefined;
}

function enoughCapacity(series: Series, points: readonly Point[]): Sentence {
  // The largest queue holds every record, so it never blocks.
  const limit = pointAt(series, PARAMETERS['queue-size'].max).rate;
  const enough = points.find((point) => isNear(point, limit));
  if (enough !== undefined) {
    return {
      en: `Beyond ${enough.label}, larger queues gain at most ${GAIN_PERCENT}% in the model: the fullest queue limits throughput to ${formatNumber(limit)} records/s.`,
      zh: `按模型，超过 ${enough.label} 后再加大队列最多提升 ${GAIN_PERCENT}%：最满的队列把吞吐限制在 ${formatNumber(limit)} 条/秒以内。`,
    };
  }
  const best = fastest(points);
  return {
    en: `Head-of-line blocking slows every point. In the model, ${best.label} reaches ${formatNumber(best.rate)} records/s, and unbounded queues reach ${formatNumber(limit)}.`,
    zh: `每个点都受队头阻塞影响。按模型，${best.label} 的吞吐是 ${formatNumber(best.rate)} 条/秒，无界队列是 ${formatNumber(limit)} 条/秒。`,
  };
}
