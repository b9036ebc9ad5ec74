/** States the finding of a sweep. Pure. */
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { withDefaults } from '../../../kit/parameters/parameter.ts';
import { valueText } from '../../../kit/parameters/values.ts';
import type { Series } from '../../../kit/sweep/experiment.ts';
import { irrelevantTo, type Outcome } from '../model.ts';
import { PARAMETERS, type Values } from '../parameters.ts';
import { irrelevantText, OUTCOMES } from './words.ts';

/** More values than this are counted instead of named. */
const NAMED_MAX = 3;

export function answer(series: Series): Bilingual {
  const { parameter, points } = series;
  const values = withDefaults(PARAMETERS, points[0]!.given);
  if (points.every(({ readings }) => readings.outcome === 'not-reached'))
    return { en: 'No fault fired, because there is no such step.', zh: '没有这一步，所以没有触发任何故障。' };
  if (irrelevantTo(values.strategy).includes(parameter)) return irrelevantText(values.strategy, [parameter]);
  if (parameter === 'ttl' || parameter === 'redelivery-delay') return thresholdOf(parameter, series, values);
  const [first, last] = [points[0]!, points.at(-1)!];
  const [from, to] = [first.readings.duplicates, last.readings.duplicates];
  if (parameter !== 'consumers' || from === to) return outcomesOf(series);
  return {
    en: `Duplicates go from ${from} with ${series.label(first.value)} to ${to} with ${series.label(last.value)}.`,
    zh: `重复次数从 ${series.label(first.value)} 时的 ${from} 次变为 ${series.label(last.value)} 时的 ${to} 次。`,
  };
}

function outcomesOf({ points }: Series): Bilingual {
  const groups = [...Map.groupBy(points, ({ readings }) => readings.outcome as Outcome)];
  const parts = groups.map(([outcome, group]): Bilingual => {
    const { en, zh } = OUTCOMES[outcome];
    const names = group.map(({ value }) => value);
    if (names.length <= NAMED_MAX) return { en: `${en} (${names.join(', ')})`, zh: `${zh}（${names.join('、')}）` };
    return { en: `${en} (${names.length} of ${points.length})`, zh: `${zh}（${names.length}/${points.length}）` };
  });
  return {
    en: `The outcome is ${parts.map(({ en }) => en).join(', ')}.`,
    zh: `结果是${parts.map(({ zh }) => zh).join('，')}。`,
  };
}

/** Bisects the model for the millisecond at which the outcome of an expiring mark changes. */
function thresholdOf(name: 'ttl' | 'redelivery-delay', { predictAt, label }: Series, values: Values): Bilingual {
  const other = name === 'ttl' ? 'redelivery-delay' : 'ttl';
  const fixed = `${other}=${valueText(PARAMETERS[other], values[other])}`;
  let { min: low, max: high }: { min: number; max: number } = PARAMETERS[name];
  const lowest = predictAt(low).outcome as Outcome;
  if (predictAt(high).outcome === lowest) {
    const point = `crash-at=${values['crash-at']}`;
    return {
      en: `With ${fixed} and ${point}, the model gives "${OUTCOMES[lowest].en}" for every value up to ${label(high)}.`,
      zh: `${fixed} 且 ${point} 时，直到 ${label(high)}，模型给出的结果都是“${OUTCOMES[lowest].zh}”。`,
    };
  }
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (predictAt(middle).outcome === lowest) low = middle;
    else high = middle;
  }
  if (name === 'ttl')
    return {
      en: `With ${fixed}, a duplicate gets through up to ${label(low)} (model). The mark must outlive the last redelivery.`,
      zh: `${fixed} 时，${label(low)} 及以下都会重复处理（模型）。去重标记必须保留到最后一次重投之后。`,
    };
  return {
    en: `With ${fixed}, a duplicate gets through from ${label(high)} (model). The mark has expired by the last redelivery.`,
    zh: `${fixed} 时，从 ${label(high)} 起会重复处理（模型）：最后一次重投时，去重标记已经过期。`,
  };
}
