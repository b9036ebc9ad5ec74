/** Says how many messages a business rule has decided differently. */
import { spaced as t } from '../phrases/spaced.ts';
import type { OtherOutcomes, ServiceResult } from '../result.ts';

const MARKS_MAX = 3;

const WORDS = {
  en: {
    label: 'Outcome',
    line: ({ messages, total }: OtherOutcomes, marks: readonly string[]): string =>
      `${messages} of ${total} messages had another outcome than the first ones: ${marks.join('; ')}.`,
  },
  zh: {
    label: '其他结果',
    line: ({ messages, total }: OtherOutcomes, marks: readonly string[]): string =>
      t`${total}条消息中，有${messages}条的处理结果与最初几条不同：${marks.join('；')}。`,
  },
};

/** The label and the sentence, unless there were none, or the check has found a violation. */
export function outcomeFields({ otherOutcomes, violations, lang = 'en' }: ServiceResult): [string, string][] {
  if (otherOutcomes === undefined || violations.length > 0) return [];
  const { marks } = otherOutcomes;
  const shown = marks.length > MARKS_MAX ? [...marks.slice(0, MARKS_MAX), '…'] : marks;
  return [[WORDS[lang].label, WORDS[lang].line(otherOutcomes, shown)]];
}
