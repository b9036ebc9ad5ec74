/** The Markdown report of a user's lab, and the timelines of its failures. Pure. */
import { basename } from 'node:path';
import { drawChart } from '@mqlab/reports/charts/draw.ts';
import { diffBlock } from '@mqlab/reports/code-diff.ts';
import { markdownCode, markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { markdownTable } from '@mqlab/reports/markdown-blocks.ts';
import { timelineOf } from '../../story/story.ts';
import { definitionOf, type Setup, SIDES } from '../file/definition.ts';
import { NOTES } from '../run/run.ts';
import { closingLines, detailOf, failuresOf, STORY_STEPS, type UserLabResult, verdictRows } from './result.ts';
import { findingOf, storyLines } from './story.ts';
import { USER_LAB_WORDS } from './words.ts';

/** Relative to the report directory. */
export function reportPaths(
  { program }: Setup,
  language: Language,
): Readonly<Record<'report' | 'bug' | 'fix', string>> {
  const base = `my-labs/${basename(program.path)}${language === 'en' ? '' : `.${language}`}`;
  return { report: `${base}.md`, bug: `${base}.bug.svg`, fix: `${base}.fix.svg` };
}

/** @param commands The command of this run, followed by those to try next. */
export function reportFiles(
  result: UserLabResult,
  [command, ...next]: readonly string[],
  language: Language,
): Map<string, string> {
  const words = USER_LAB_WORDS[language];
  const { setup } = result;
  const paths = reportPaths(setup, language);
  const files = new Map<string, string>();
  const stories = failuresOf(result).flatMap((failure) => {
    const { side, shown, target, replay } = failure;
    const title = words.smallest(side, words.targets[target]).slice(0, -1);
    const timeline = timelineOf(shown.history, findingOf(shown)!);
    const isShown = (process: string): boolean => process !== NOTES.store && process !== NOTES.stall;
    const lanes = {
      processes: timeline.processes.filter(isShown),
      events: timeline.events.filter(({ process }) => isShown(process)),
    };
    files.set(paths[side], drawChart(side, { type: 'timeline', title, source: shown.version, ...lanes }));
    return [
      `## ${title}`,
      markdownFence(storyLines(shown, language, 2 * STORY_STEPS).join('\n'), 'text'),
      `**${markdownText(detailOf(failure, language))}** ${markdownText(words.legend)}`,
      `![${words.timeline}](<${encodeURIComponent(basename(paths[side]))}>)`,
      words.replay,
      markdownFence(replay, 'sh'),
    ];
  });
  const diff = diffOf(setup);
  const blocks = [
    `# ${markdownText(result.title)}`,
    markdownTable(
      words.columns.map((name) => ({ name })),
      verdictRows(result, language).map((row) => row.map(markdownText)),
    ),
    ...closingLines(result, language).map(markdownText),
    ...stories,
    ...(diff === '' ? [] : [`## ${words.diff}`, diff]),
    `## ${words.method}`,
    markdownCode(command!),
    words.methodText(setup.records.length, setup.faults.join(', ') || '–'),
    words.replay,
    markdownFence(
      result.results.map(({ side, target, replay }) => `# ${side}, ${words.targets[target]}\n${replay}`).join('\n'),
      'sh',
    ),
    `## ${words.next}`,
    markdownFence(next.join('\n'), 'sh'),
  ];
  return files.set(paths.report, withMark(`${blocks.join('\n\n')}\n`));
}

function diffOf({ program }: Setup): string {
  const definition = definitionOf(program);
  const [bug, fix] = SIDES.map((side) => definition[side] && program.sourceOf(definition[side]));
  return bug === undefined || fix === undefined ? '' : diffBlock(bug, fix);
}
