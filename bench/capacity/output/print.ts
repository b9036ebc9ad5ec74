/** Formats `--explain` for a terminal. Each line has a value, its label, the rule-of-thumb value and its source. */

import { wrap, wrapped } from '@mqlab/core/support/wrap.ts';
import { formatFigure, formatQuantity } from '@mqlab/reports/format.ts';
import type { Plan } from '../estimate/plan.ts';
import type { PlanLine } from '../estimate/plan-line.ts';
import type { MeasuredBy } from '../measurement/measured-figures.ts';

const WIDTH_MIN = 72;
const WIDTH_MAX = 140;
const LABEL_WIDTH = 8;
const VALUE_WIDTH = 16;
const RULE_WIDTH = 13;
/** If the source column would be narrower than this, the source goes below the value. */
const HOW_WIDTH_MIN = 44;

interface PrintOptions {
  readonly columns: number;
  readonly color: boolean;
}

function plain(text: string): string {
  return text.replaceAll('\u00a0', ' ');
}

const COLORS: Readonly<Record<string, string>> = {
  measured: '\u001b[32m',
  derived: '\u001b[36m',
  borrowed: '\u001b[33m',
  given: '\u001b[90m',
  missing: '\u001b[31m',
};

/** The JSON label `borrowed` is shown as `assumed`. */
export function labelText(label: string): string {
  return label === 'borrowed' ? 'assumed' : label;
}

export function planText(
  plan: Pick<Plan, 'sections' | 'limits'>,
  by: Omit<MeasuredBy, 'figures'>,
  options: PrintOptions,
): string {
  const width = Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, options.columns)) - 1;
  const paint = (code: string, text: string): string => (options.color ? `${code}${text}\u001b[0m` : text);
  const bold = (text: string): string => paint('\u001b[1m', text);
  const wordsWidth = Math.min(44, width - 2 - VALUE_WIDTH - 2 - LABEL_WIDTH - 1 - RULE_WIDTH - 1);
  const howWidth = width - 2 - wordsWidth - VALUE_WIDTH - 2 - LABEL_WIDTH - 2 - RULE_WIDTH - 2;
  const hasHowColumn = howWidth >= HOW_WIDTH_MIN;
  const out: string[] = [];

  const row = ({ words, figure, notes, missing }: PlanLine): void => {
    const label = figure === null ? 'missing' : figure.label;
    const value = figure === null ? '–' : plain(formatQuantity(figure.value, figure.unit));
    const says = notes === undefined ? '' : plain(formatFigure(notes));
    const how = figure === null ? (missing ?? '') : (figure.source ?? '');
    // Inputs need no source.
    const shownHow = label === 'given' ? '' : how;
    const wordLines = wrapped(words, wordsWidth);
    const howLines = hasHowColumn ? wrapped(shownHow, howWidth) : [];
    for (let i = 0; i < Math.max(1, wordLines.length, howLines.length); i++) {
      const isFirst = i === 0;
      const cells = [
        `  ${(wordLines[i] ?? '').padEnd(wordsWidth)}`,
        (isFirst ? value : '').padStart(VALUE_WIDTH),
        `  ${paint(COLORS[label] ?? '', (isFirst ? labelText(label) : '').padEnd(LABEL_WIDTH))}`,
        `  ${(isFirst ? says : '').padStart(RULE_WIDTH)}`,
        hasHowColumn ? `  ${howLines[i] ?? ''}` : '',
      ];
      out.push(cells.join('').trimEnd());
    }
    if (!hasHowColumn && shownHow !== '')
      for (const each of wrapped(shownHow, width - 6)) out.push(paint('\u001b[90m', `      ${each}`));
  };

  const head = (title: string): string => {
    const left = bold(title.padEnd(2 + wordsWidth + VALUE_WIDTH + 2 + LABEL_WIDTH + 2));
    return `${left}${paint('\u001b[90m', 'rule of thumb'.padStart(RULE_WIDTH))}`;
  };

  for (const { title, lines } of plan.sections) {
    const hasRule = lines.some(({ notes }) => notes !== undefined);
    out.push(hasRule ? head(title) : bold(title));
    for (const each of lines) row(each);
    out.push('');
  }
  const { machine } = by;
  const gib = (machine.memoryBytes / 2 ** 30).toFixed(0);
  const addons = machine.missingAddons ? `, without the native addons ${machine.missingAddons.join(', ')}` : '';
  out.push(bold('Where the numbers come from'));
  const isRecorded = plan.sections.some(({ lines }) => lines.some(({ figure }) => figure?.label === 'recorded'));
  const from: readonly (readonly [string, string])[] = [
    [
      isRecorded ? 'recorded' : 'measured',
      `${isRecorded ? 'a measurement that ships with mqlab, taken ' : ''}on ${machine.cpu}, ${machine.cores} cores, ${gib} GiB, ${machine.kernel}${addons}, on ${by.at.slice(0, 10)} at ${by.at.slice(11, 16)} UTC, with: ${by.command}`,
    ],
    ['derived', 'calculated from other lines with the formula shown'],
    ['borrowed', 'not measured; a default, or taken from the source shown'],
    ['given', 'your input'],
  ];
  for (const [label, text] of from) {
    const [first = '', ...rest] = wrapped(text, width - 4 - LABEL_WIDTH);
    out.push(
      `  ${paint(COLORS[label] ?? '', labelText(label).padEnd(LABEL_WIDTH))}  ${first}`,
      ...rest.map((each) => `${' '.repeat(4 + LABEL_WIDTH)}${each}`),
    );
  }
  out.push('', bold('Limits'));
  for (const limit of plan.limits) out.push(wrap(limit, '  - ', width));
  return `${out.join('\n')}\n`;
}
