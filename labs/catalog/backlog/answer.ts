/** Answers "When is a tenfold fan-out not ten times as fast?" from the points of a sweep. Pure. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import type { Series, SeriesPoint } from '../../kit/experiment/experiment.ts';
import { type LabText, withDefaults } from '../../kit/parameters/parameter.ts';
import type { Bottleneck } from './model.ts';
import { PARAMETERS } from './parameters.ts';

type Sentence = Exclude<LabText, string>;

/** A speed-up of at least this share of the factor counts as reaching it. */
const REACHED = 0.8;

const CAUSES: Readonly<Record<Bottleneck, Sentence>> = {
  consumers: { en: '', zh: '' },
  'hot key': { en: ', because a hot key stays on one consumer', zh: '，因为热点 key 只能由一个消费者处理' },
  'key skew': { en: ', because the keys fill the partitions unevenly', zh: '，因为 key 在各分区分布不均' },
  dispatcher: { en: ', because the consumers wait for the dispatcher', zh: '，因为消费者在等转发程序' },
  'produce rate': {
    en: ', because the consumers together are no faster than the producer',
    zh: '，因为所有消费者加起来也不比生产者快',
  },
};

const factorOf = ({ given }: SeriesPoint): number => withDefaults(PARAMETERS, given).factor;
const efficiencyOf = (point: SeriesPoint): number => Number(point.readings.speedUp) / factorOf(point);
const causeOf = ({ readings }: SeriesPoint): Sentence => CAUSES[readings.bottleneck as Bottleneck];

export function answer(series: Series): LabText | undefined {
  const sentences = [shortfall(series), onlyWithFanOut(series), neverDrains(series)].flatMap((each) => each ?? []);
  if (sentences.length === 0) return undefined;
  return { en: sentences.map(({ en }) => en).join(' '), zh: sentences.map(({ zh }) => zh).join('') };
}

function shortfall(series: Series): Sentence | undefined {
  const compared = series.points.filter(({ readings }) =>
    Number.isFinite(Number(readings.drain) + Number(readings.direct)),
  );
  if (compared.length === 0) return undefined;
  const short = compared.filter((point) => efficiencyOf(point) < REACHED);
  const share = formatQuantity(100 * REACHED, '%');
  if (short.length === 0) {
    const { en, zh } = where(series, compared);
    const speedUps = compared.map(({ readings }) => Number(readings.speedUp));
    const range = [
      ...new Set([Math.min(...speedUps), Math.max(...speedUps)].map((each) => formatQuantity(each, 'ratio'))),
    ];
    const exceeds = compared.some((point) => efficiencyOf(point) > 1 / REACHED);
    return {
      en: `${en}, the speed-up is ${range.join(' to ')}, which is at least ${share} of the factor.${exceeds ? ' It can exceed the factor, because new records take up much of the original capacity.' : ''}`,
      zh: `${zh}，提速是 ${range.join(' 到 ')}，不低于扩容倍数的 ${share}。${exceeds ? '新消息占去了原有消费能力的不少部分，所以提速可以超过扩容倍数。' : ''}`,
    };
  }
  const { en, zh } = where(series, short);
  const worst = short.reduce((a, b) => (efficiencyOf(b) < efficiencyOf(a) ? b : a));
  const [label, factor, cause] = [series.label(worst.value), factorOf(worst), causeOf(worst)];
  const speedUp = formatQuantity(Number(worst.readings.speedUp), 'ratio');
  const example: Sentence = {
    en: `With ${label}, the speed-up is ${speedUp} instead of ${factor}×${cause.en}.`,
    zh: `${label} 时，提速是 ${speedUp}，而不是 ${factor}×${cause.zh}。`,
  };
  if (short.length === 1) return example;
  return {
    en: `${en}, the fan-out reaches less than ${share} of its factor. ${example.en}`,
    zh: `${zh}，提速不到扩容倍数的 ${share}。${example.zh}`,
  };
}

function onlyWithFanOut(series: Series): Sentence | undefined {
  const points = series.points.filter(({ readings }) => readings.direct === Infinity && readings.drain !== Infinity);
  if (points.length === 0) return undefined;
  const { en, zh } = where(series, points);
  return { en: `${en}, only the fan-out drains the backlog.`, zh: `${zh}，只有转发扩容才能消化完积压。` };
}

function neverDrains(series: Series): Sentence | undefined {
  const points = series.points.filter(({ readings }) => readings.drain === Infinity);
  if (points.length === 0) return undefined;
  const { en, zh } = where(series, points);
  const cause = new Set(points.map(causeOf)).size === 1 ? causeOf(points[0]!) : undefined;
  return {
    en: `${en}, the fan-out never catches up${cause?.en ?? ''}.`,
    zh: `${zh}，转发扩容后也永远追不上${cause?.zh ?? ''}。`,
  };
}

/** Names some points of a series, as a range if they are adjacent. */
function where({ points, label }: Series, some: readonly SeriesPoint[]): Sentence {
  const labels = some.map(({ value }) => label(value));
  const isRange = some.length > 2 && points.indexOf(some.at(-1)!) - points.indexOf(some[0]!) === some.length - 1;
  return isRange
    ? { en: `From ${labels[0]} to ${labels.at(-1)}`, zh: `从 ${labels[0]} 到 ${labels.at(-1)}` }
    : { en: `With ${new Intl.ListFormat('en').format(labels)}`, zh: `${labels.join('、')} 时` };
}
