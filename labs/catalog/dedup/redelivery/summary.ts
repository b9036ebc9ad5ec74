/** The result of a run with parameters. The kit shows its headline only if every run agreed with the model. */
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { ParameterValues } from '../../../kit/parameters/parameter.ts';
import { valueText } from '../../../kit/parameters/values.ts';
import { all, type RunValues, type SummaryDraft } from '../../../kit/summary.ts';
import { everyFault, irrelevantTo, predict } from '../model.ts';
import { PARAMETERS, type Values } from '../parameters.ts';
import { irrelevantText } from './words.ts';

const COUNTS = {
  faults: { en: 'Faults', zh: '故障' },
  duplicates: { en: 'Duplicates', zh: '重复' },
  lost: { en: 'Lost', zh: '丢失' },
  stale: { en: 'Stale', zh: '旧值' },
} as const;

function flagsOf(values: Values, names: readonly (keyof Values)[]): string {
  return names.map((name) => `${name}=${valueText(PARAMETERS[name], values[name])}`).join(' ');
}

function findingOf(values: Values): Bilingual {
  const { outcome, duplicates } = predict(values);
  if (outcome === 'lost') return { en: 'the record is lost.', zh: '消息丢失。' };
  if (outcome === 'stale') return { en: 'a stale value overwrites a newer one.', zh: '旧值覆盖了新值。' };
  if (outcome === 'duplicate')
    return {
      en: `the record takes effect ${duplicates === 1 ? 'twice' : `${duplicates + 1} times`}.`,
      zh: `消息生效了 ${duplicates + 1} 次。`,
    };
  // One passing run must not suggest that the strategy is safe. A race needs a second consumer.
  const others = everyFault({ ...values, consumers: Math.max(2, values.consumers) });
  const failing = others.find((other) => predict(other).outcome !== 'once');
  if (failing === undefined)
    return {
      en: 'the record takes effect once, as at every other crash point.',
      zh: '消息只生效一次，其他故障点也一样。',
    };
  const changed = (['fault', 'crash-at', 'consumers'] as const).filter((name) => failing[name] !== values[name]);
  const flags = flagsOf(failing, changed);
  return {
    en: `the record takes effect once. The strategy still fails with ${flags}.`,
    zh: `消息只生效一次。但这个方案在 ${flags} 时仍会出错。`,
  };
}

/** @param compared The user's values, and then those of the fix, if there is one. */
export function summarizeRedelivery(
  compared: readonly Values[],
  given: ParameterValues,
  { say, text }: RunValues,
): SummaryDraft {
  const values = compared[0]!;
  const said = ({ en, zh }: Bilingual): string => say(en, zh);
  const irrelevant = irrelevantTo(values.strategy);
  const relevant = (Object.keys(PARAMETERS) as (keyof Values)[]).filter((name) => !irrelevant.includes(name));
  const flags = flagsOf(values, relevant);
  const unused = irrelevant.filter((name) => name in given);
  const warning = unused.length === 0 ? '' : say(' ', '') + said(irrelevantText(values.strategy, unused));
  const countsOf = ({ strategy }: Values) => Object.keys(COUNTS).map((name) => text(`redelivery.${name}.${strategy}`));
  const [faults, duplicates, lost, stale] = countsOf(values);
  return {
    headline: faults && say(`With ${flags}, `, `${flags} 时，`) + said(findingOf(values)) + warning,
    results: {
      simulator: say(
        all`faults ${faults}, duplicates ${duplicates}, lost ${lost}, stale ${stale}`,
        all`故障 ${faults}，重复 ${duplicates}，丢失 ${lost}，旧值 ${stale}`,
      ),
    },
    paragraphs: [],
    table: {
      title: say('What happened to the record in the simulator', '这条消息在模拟器里的结果'),
      columns: [say('Strategy', '方案'), say('Crash point', '故障点'), ...Object.values(COUNTS).map(said)],
      rows: compared.map((each) => [each.strategy, each['crash-at'], ...countsOf(each)]),
      note: say(
        'A consumer that skips the record before the crash point does not fail, so the remaining consumers never start.',
        '如果消费者在到达故障点之前就跳过了这条消息，它不会出故障，后面的消费者也就不会启动。',
      ),
    },
  };
}
