/**
 * What `mqlab lab run --replay` prints. A plan and a history are raw English text, so Chinese narrates the steps
 * instead, as a lab's report does.
 */
import { wrap } from '@mqlab/core/support/wrap.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { reportWords } from '@mqlab/reports/language/report-words.ts';
import { narrateStory } from '@mqlab/reports/story/narrate.ts';
import type { ReplayedRun } from '../kit/engine/run-replay.ts';
import { stepsOf } from '../kit/story/steps.ts';

/** How many records the narration of a run without a finding follows. */
const RECORDS_FOLLOWED = 2;
const LEGEND =
  'p1 is a producer, c1 and c2 are consumers, and kit is the lab itself. v0, v1, … are records. Without --input, their values are US flights.';

const indented = (lines: readonly string[]): string => lines.map((line) => `  ${line}`).join('\n');

export function replayText(replayed: ReplayedRun, language: Language): string {
  return { en: englishBlocks, zh: chineseBlocks }[language](replayed).join('\n\n');
}

function englishBlocks({ rows, lines, planLines }: ReplayedRun): string[] {
  const steps = lines.slice(planLines);
  return [
    `Plan\n${indented(lines.slice(0, planLines))}`,
    ...(steps.length > 0 ? [`Key steps (--history FILE writes all of them)\n${indented(steps)}`] : []),
    wrap(LEGEND),
    rows.map((row) => `${row.claim} ${row.variant}: ${row.verdict}; history ${row.historyHash}`).join('\n'),
  ];
}

function chineseBlocks({ run: { history }, rows, finding }: ReplayedRun): string[] {
  const { term } = reportWords.zh;
  const sent = new Set(history.operations.flatMap(({ data }) => (data.type === 'send' ? data.value : [])));
  const steps = stepsOf(history, finding ?? null, [...sent].slice(0, RECORDS_FOLLOWED));
  const result =
    finding === undefined
      ? { prevented: '' }
      : { finding: { checker: finding.name, detail: finding.story }, affected: finding.values };
  const narration = narrateStory({ steps, replay: '', ...result }, 'zh');
  const lines = narration?.steps.map(({ text }) => text) ?? [];
  // The closing sentence states a fact, so an undecided run has none.
  if (finding?.certain) lines.push(narration?.outcome ?? finding.story);
  return [
    ...(lines.length > 0 ? [`关键步骤（--history FILE 可导出全部步骤）\n${indented(lines)}`] : []),
    rows
      .map((row) => `${row.claim} ${term(row.variant)}：${term(row.verdict)}；历史记录 ${row.historyHash}`)
      .join('\n'),
  ];
}
