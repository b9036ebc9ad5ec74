/** The part of a lab's report that people read: the finding, one story, the fix and what to try next. */
import { diffBlock } from './code-diff.ts';
import { markdownCode, markdownFence, markdownProse, markdownText } from './escape.ts';
import type { Language } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { wordsOf } from './language/words.ts';
import { groupsOf, storyBlock, tableBlock, verdictSigns } from './markdown-blocks.ts';
import { judgedClaims } from './render-lab.ts';
import { DEFAULT_INPUT, type LabRunData } from './run-data.ts';
import { narrateStory } from './story/narrate.ts';
import { storySteps } from './story/story-markdown.ts';
import { narrationOf } from './story/written-story.ts';
import type { Question } from './study/load-questions.ts';
import { reportOutlines } from './study/report-outlines.ts';
import { systemsOfClaim, testedOn } from './systems.ts';

/** The user's parameters and records, one line each. `code` escapes and formats a value. */
export function workloadOf(
  { parameters, settings }: LabRunData,
  language: Language,
  code: (text: string) => string,
): string[] {
  if (parameters === undefined) return [];
  const words = reportWords[language];
  const { labeled } = wordsOf(language);
  const values = Object.entries(parameters).map(([name, value]) => code(`${name}=${value}`));
  const file = settings.input?.replace(/ \(\d+ records, \w+\)$/, '') ?? DEFAULT_INPUT;
  return [
    ...(values.length === 0 ? [] : [labeled(words.parameters, values.join(' '))]),
    ...(file === DEFAULT_INPUT ? [] : [labeled(words.records, code(file))]),
  ];
}

export function unexpectedClaims({ verdicts }: LabRunData): string[] {
  return [...new Set(verdicts.flatMap((row) => (row.verdict === row.expected ? [] : row.claim)))];
}

/** The lab's finding with the numbers of this run, then the claims. The finding is omitted if the run contradicts it. */
export function findingBlocks(run: LabRunData, language: Language): string[] {
  const summary = run.summary?.[language];
  const [first = '', ...rest] = summary?.paragraphs.map(markdownProse) ?? [];
  const table = summary?.table === undefined ? '' : tableBlock(summary.table, run.figures);
  return [headlineOf(run, language), first, table, ...rest, ...claimBlocks(run, language)];
}

function headlineOf(run: LabRunData, language: Language): string {
  const { lab, verdicts, summary, parameters = {} } = run;
  const words = reportWords[language];
  const unexpected = unexpectedClaims(run);
  if (unexpected.length > 0) return words.unexpected(wordsOf(language).list(unexpected));
  if (summary !== undefined) return `**${markdownProse(summary[language].headline ?? words.noFinding)}**`;
  if (verdicts.every(({ verdict }) => verdict === 'inconclusive')) return words.noFinding;
  // Parameters change what is expected, and the outline describes the defaults.
  if (Object.keys(parameters).length > 0) return '';
  return reportOutlines().get(lab)?.finding[language] ?? '';
}

/** One list of the claims with their verdicts. A note below it names the systems. */
function claimBlocks(run: LabRunData, language: Language): string[] {
  const words = wordsOf(language);
  const claims = judgedClaims(run).map((id) => ({
    text: run.claims.find((claim) => claim.id === id)!.text,
    verdict: run.verdicts.find((row) => row.claim === id)!.claimVerdict,
    scope: run.verdicts.find((row) => row.claim === id)!.scope,
    where: markdownText(testedOn(systemsOfClaim(run, id), language)),
    id,
  }));
  // The reader can skip a claim that is plainly true. The others need their reason.
  const item = ({ id, text, verdict, scope }: (typeof claims)[number]): string => {
    const reason = verdict === 'confirmed' ? '' : ` ${markdownProse(words.sentence(scope, true))}`;
    return `- ${verdictSigns[verdict]} **${words.verdicts[verdict]}** (${id}) ${words.quoted(markdownProse(text))}${reason}`;
  };
  if (claims.length === 0) return [];
  const notes = groupsOf(
    claims.filter(({ where }) => where !== ''),
    ({ where }) => where,
  ).map((same) => words.labeled(words.list(same.map(({ id }) => id)), same[0]!.where));
  return [
    reportWords[language].claimsLead(claims[0]!.id),
    claims.map(item).join('\n'),
    notes.length === 0 ? '' : `*${notes.join(' ')}*`,
  ];
}

/** The written story of a question with its fix, which assumes the defaults, or else one counterexample of the run. */
export function storyBlocks(run: LabRunData, language: Language, questions: readonly Question[]): string[] {
  const words = reportWords[language];
  const wanted = reportOutlines().get(run.lab)?.story;
  const question = questions.find(({ id, story }) => id === wanted && story?.lab === run.lab);
  if (question !== undefined && run.parameters === undefined) {
    const told = (side: 'failure' | 'fix'): string => storySteps(narrationOf(question.story!, side, language));
    return [words.pinnedStory, told('failure'), words.withFix, told('fix')];
  }
  const witness = run.witnesses[wanted ?? ''] ?? Object.values(run.witnesses)[0];
  if (witness === undefined) return [];
  const narration = narrateStory(witness, language);
  const row = run.verdicts.find(({ claim, target }) => claim === witness.claim && target === witness.target);
  // A recorded row stands for the runs on all targets.
  const systems = row?.systems?.filter((system) => witness.target !== 'sim' || system !== 'mqlab');
  return [
    markdownText(`${wordsOf(language).sentence(witness.title, true)} ${testedOn(systems, language)}`.trim()),
    storyBlock(witness, narration),
    `✘ **${markdownText(narration?.outcome ?? witness.finding.detail)}**`,
  ];
}

export function diffBlocks({ diff, code = {} }: LabRunData, language: Language): string[] {
  const [bug, fix] = diff === undefined ? [] : [code[diff.bug], code[diff.fix]];
  if (bug === undefined || fix === undefined) return [];
  const files = wordsOf(language).list([...new Set([bug.path, fix.path])].map(markdownCode));
  const block = diffBlock(bug.text, fix.text);
  return block === '' ? [] : [reportWords[language].diffLead(files), block];
}

export function nextBlocks({ next = [] }: LabRunData, language: Language): string[] {
  return next.flatMap(({ question, command }) => [markdownProse(question[language]), markdownFence(command, 'sh')]);
}
