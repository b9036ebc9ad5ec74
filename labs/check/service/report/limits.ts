/** Words the table of `../faults/limits.ts`, for the terminal, the reports, the warnings and the gaps. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { ServiceLimit, ServiceResult, Warning } from '../result.ts';
import { type Block, section } from './blocks.ts';
import { LIMIT_WORDS } from './limit-words.ts';

const MIB = 1 << 20;

type Limited = Partial<Pick<ServiceResult, 'serviceLimits' | 'lang'>>;

/** @param isBrief Only names those that were not crossed. */
export function limitTexts(
  { serviceLimits = [], lang = 'en' }: Limited,
  isBrief: boolean,
): { sentences: string[]; rows: string[][] } {
  const words = LIMIT_WORDS[lang];
  const titleOf = (limit: ServiceLimit): string => `${nameOf(limit, lang)} ${valueText(limit, lang)}`;
  const open = serviceLimits.filter(({ status }) => status === 'not-crossed');
  if (isBrief) {
    const names = new Set(open.map(({ name }) => nameOf({ name }, lang)));
    return { sentences: names.size === 0 ? [] : [words.seeReport([...names])], rows: [] };
  }
  const others = groupBy(
    serviceLimits.filter((each) => !open.includes(each)),
    ({ status }) => status,
  );
  return {
    sentences: [
      // With a risk, a warning or a gap has this sentence. Without a batch, the interval itself is the budget.
      ...(named('poll-interval', serviceLimits)?.risk || !named('batch', serviceLimits)
        ? []
        : budgetLines(serviceLimits, lang)),
      ...[...others].map(([status, own]) => words.list(words.statuses[status] ?? status, own.map(titleOf))),
      ...(open.length === 0 ? [] : [words.toCross]),
    ],
    rows: open.map((each) => [titleOf(each), each.options ?? words.noOptions]),
  };
}

export function limitBlocks({ serviceLimits = [], lang = 'en' }: Limited): Block[] {
  const { heading, columns, statuses, noOptions } = LIMIT_WORDS[lang];
  const items = serviceLimits.map((limit) => {
    const { status, options } = limit;
    const advice = options === undefined ? (status === 'not-crossed' ? noOptions : '') : { code: options };
    return { cells: [nameOf(limit, lang), valueText(limit, lang), statuses[status]!, advice] };
  });
  const budget = budgetLines(serviceLimits, lang).map((text): Block => ({ type: 'paragraph', text }));
  return section(heading, { type: 'table', columns, items }, ...budget);
}

export function limitWarnings(limits: readonly ServiceLimit[], lang: Language = 'en'): Warning[] {
  const words = LIMIT_WORDS[lang];
  return limits
    .filter(({ risk }) => risk === 'seen')
    .map((limit): Warning => {
      const [kind, value] = [limit.name, valueText(limit, lang)];
      if (kind === 'poll-interval') return { kind, text: budgetLines(limits, lang).join(), fix: words.pollFix };
      if (kind === 'heartbeat') return { kind, text: words.heartbeat(value), fix: words.heartbeatFix };
      return { kind: 'producer-buffer', text: words.buffer(value), fix: words.bufferFix(limit.options) };
    });
}

export function limitGaps(limits: readonly ServiceLimit[], lang: Language = 'en'): string[] {
  if (named('poll-interval', limits)?.risk !== 'assumed') return [];
  return budgetLines(limits, lang).map((text) => text + LIMIT_WORDS[lang].unseenBatch(named('batch', limits)?.options));
}

function budgetLines(limits: readonly ServiceLimit[], lang: Language): string[] {
  const [interval, batch] = [named('poll-interval', limits), named('batch', limits)];
  if (interval?.budgetSeconds === undefined) return [];
  const { budgetSeconds, messageSeconds } = interval;
  const time = (value: number): string => valueText({ value, unit: 'seconds', source: 'traffic' }, lang);
  const words = LIMIT_WORDS[lang];
  const budget =
    batch === undefined
      ? words.anyBatch(time(budgetSeconds))
      : words.budget(valueText(batch, lang), valueText(interval, lang), time(budgetSeconds));
  return [budget + (messageSeconds === undefined ? '' : words.measured(time(messageSeconds)))];
}

function named(name: ServiceLimit['name'], limits: readonly ServiceLimit[]): ServiceLimit | undefined {
  return limits.find((each) => each.name === name);
}

function nameOf({ name, target }: Pick<ServiceLimit, 'name' | 'target'>, lang: Language): string {
  const { names, of } = LIMIT_WORDS[lang];
  return target === undefined ? (names[name] ?? name) : of(names[name] ?? name, target);
}

function valueText({ value, unit, source }: Pick<ServiceLimit, 'value' | 'unit' | 'source'>, lang: Language): string {
  const { amount, sources } = LIMIT_WORDS[lang];
  const text =
    unit === 'bytes' && value % MIB === 0 ? `${value / MIB} MiB` : amount(value.toLocaleString('en-US'), unit);
  return sources[source]?.(text) ?? text;
}
