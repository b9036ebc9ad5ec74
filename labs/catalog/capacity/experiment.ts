import { CONSTRAINT_NAMES } from '@mqlab/bench/capacity/model/constraints.ts';
import { sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { questionOf } from '@mqlab/bench/capacity/plan.ts';
import { inChinese } from '../../capacity/chinese/chinese.ts';
import type { Experiment, Series } from '../../kit/experiment/experiment.ts';
import type { LabText, Parameter } from '../../kit/parameters/parameter.ts';
import { UNITS } from '../../kit/parameters/values.ts';
import { HARDWARE, PLANNER_FLAGS } from './hardware.ts';
import { inputsOf, PARAMETERS } from './parameters.ts';

/** The relative error of a threshold, and of a headroom, which the sweep does not show. */
const PRECISION = 1e-4;
const CHANGES_SHOWN_MAX = 3;

export const experiment: Experiment = {
  method: {
    en: `Each point is the plan of \`mqlab capacity ${PLANNER_FLAGS}\`. The bottleneck is the constraint that needs the most brokers. The model was validated only on three Apache Kafka brokers, so load-test a plan before you buy.`,
    zh: `每个点都是 \`mqlab capacity ${PLANNER_FLAGS}\` 给出的规划。瓶颈是需要 broker 最多的那项约束。模型只在三台 Apache Kafka broker 上验证过，采购前请先压测。`,
  },
  assumption: HARDWARE,
  metrics: {
    brokers: { title: { en: 'brokers', zh: 'broker 数' }, unit: 'count' },
    bottleneck: {
      title: { en: 'bottleneck', zh: '瓶颈' },
      words: Object.fromEntries(CONSTRAINT_NAMES.map((name) => [name, { en: name, zh: inChinese(name) }])),
    },
    peak: { title: { en: 'peak', zh: '峰值' }, unit: 'bytes/s' },
    disk: { title: { en: 'disk', zh: '磁盘总量' }, unit: 'bytes' },
    partitions: { title: { en: 'partitions', zh: '分区数' }, unit: 'count' },
  },
  targets: [],
  predict(given) {
    const question = questionOf(inputsOf(given));
    const { brokers, bottleneck, partitions, demand } = sizeCluster(question, PRECISION);
    const { bytesPerSecond, peakFactor } = question.topics[0]!;
    const disk = (demand.retainedBytes + demand.expiredBytes) / question.diskFill;
    return { brokers, bottleneck, peak: bytesPerSecond * peakFactor, disk, partitions };
  },
  answer,
};

interface Change {
  readonly at: number;
  readonly from: string;
  readonly to: string;
}

function answer(series: Series): LabText | undefined {
  const parameter: Parameter = PARAMETERS[series.parameter as keyof typeof PARAMETERS];
  if ('choices' in parameter) return undefined;
  const { unit = 'count' } = parameter;
  const values = series.points.map(({ value }) => Number(value));
  const changes = values.slice(1).flatMap((high, at) => changesBetween(series, values[at]!, high, unit === 'count'));
  if (changes.length === 0) {
    const only = String(series.points[0]!.readings.bottleneck);
    return { en: `The bottleneck is ${only} at every point.`, zh: `每个点的瓶颈都是${inChinese(only)}。` };
  }
  const label = ({ at }: Change): string => {
    const [suffix, scale] = Object.entries(UNITS[unit].scales).find(
      ([, each], index, all) => each <= at || index === all.length - 1,
    )!;
    return `${series.parameter}=${Number((at / scale).toPrecision(3))}${suffix}`;
  };
  const shown = changes.slice(0, CHANGES_SHOWN_MAX);
  const hasMore = changes.length > shown.length;
  return {
    en: `The bottleneck changes from ${shown[0]!.from} ${shown.map((each) => `to ${each.to} at about ${label(each)}`).join(', then ')}${hasMore ? ', and again later' : ''}.`,
    zh: `瓶颈起初是${inChinese(shown[0]!.from)}，${shown.map((each) => `约在 ${label(each)} 时变为${inChinese(each.to)}`).join('，')}${hasMore ? '，之后还有变化' : ''}。`,
  };
}

/** Bisects the model. It does not see a bottleneck that comes and goes between two values that it tries. */
function changesBetween(series: Series, low: number, high: number, isWhole: boolean): Change[] {
  const [from, to] = [low, high].map((value) => String(series.predictAt(value).bottleneck));
  if (from === to) return [];
  const middle = isWhole ? Math.floor((low + high) / 2) : (low + high) / 2;
  if (middle - low <= PRECISION * high) return [{ at: high, from: from!, to: to! }];
  return [...changesBetween(series, low, middle, isWhole), ...changesBetween(series, middle, high, isWhole)];
}
