import { formatQuantity } from '@mqlab/reports/format.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { Metric, Readings } from '../experiment/experiment.ts';
import { textIn } from '../parameters/parameter.ts';
import { SWEEP_WORDS } from './words.ts';

/** A measurement or a prediction with its unit. */
export function readingText({ unit = '', words }: Metric, value: Readings[string], language: Language): string {
  if (value === undefined || Number.isNaN(value)) return '-';
  if (typeof value === 'string') return textIn(language, words?.[value] ?? value);
  if (value === Number.POSITIVE_INFINITY) return unit === 's' || unit === 'ms' ? SWEEP_WORDS[language].never : '∞';
  const text = formatQuantity(value, unit).replace('\u00a0', ' ');
  return language === 'zh' ? text.replace('records/s', '条/秒').replace('min', '分钟') : text;
}
