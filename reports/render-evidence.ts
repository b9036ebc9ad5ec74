/**
 * Renders the evidence for a lab's lesson: its claims, all limits, every run with its replay command, the
 * counterexamples, the other results, the method, and the source files that the lesson links to.
 *
 * A recording has only a part of this (`study/record.ts`), and its evidence says so.
 */
import { markdownProse, markdownText } from './escape.ts';
import { formatNumber } from './format.ts';
import type { Language } from './language/languages.ts';
import { reportWords } from './language/report-words.ts';
import { wordsOf } from './language/words.ts';
import {
  claimVerdictText,
  codeBlock,
  evidenceFile,
  groupsOf,
  markdownTable,
  repeatedWitnesses,
  replayBlock,
  reportFile,
  runVerdictText,
  setupLine,
  tableBlock,
  verdictBox,
  verdictSigns,
  witnessBlock,
} from './markdown-blocks.ts';
import { appendix, judgedClaims, priceTable } from './render-lab.ts';
import {
  headBlocks,
  headlineOf,
  joinBlocks,
  listBlock,
  type QuestionFile,
  questionLinks,
  questionsOf,
  relevance,
  resultBlock,
  section,
  unexpectedClaims,
} from './render-summary.ts';
import type { LabRunData } from './run-data.ts';
import { translatedRun } from './study/labels.ts';
import type { Question } from './study/load-questions.ts';
import { isRecorded, lessonName } from './study/recorded.ts';
import { leadingResult } from './study/report-outlines.ts';
import { systemsOfClaim, tableWithSystems, testedOn } from './systems.ts';

/** @param hasFiles Adds the text of the source file and the starter. */
export function renderEvidence(
  original: LabRunData,
  language: Language,
  questions: readonly Question[],
  fileOf: QuestionFile,
  hasFiles = true,
): string {
  const words = reportWords[language];
  const run = translatedRun(original, language);
  const lead = words.evidenceLead(reportFile(lessonName(run), language));
  const other = evidenceFile(run.lab, language === 'en' ? 'zh' : 'en');
  const unexpected = unexpectedClaims(run);
  const repeated = repeatedWitnesses(run.witnesses);
  const counterexamples = Object.entries(run.witnesses).flatMap(([name, witness]) =>
    repeated.has(name) ? [] : witnessBlock(run.lab, name, witness, words, false),
  );
  const hasVerdicts = run.verdicts.length > 0;
  const files = hasFiles && !isRecorded(run) ? run.files : undefined;
  const related = questionsOf(run.lab, questions);
  return joinBlocks([
    ...headBlocks(run, language, words.evidenceTitle(run.title), lead, other),
    isRecorded(run) ? words.recordedEvidence(run.lab, run.startedAt.slice(0, 10)) : '',
    ...section(words.finding, [
      unexpected.length > 0 ? words.unexpected(wordsOf(language).list(unexpected)) : headlineOf(run, language),
      ...(run.summary?.[language].details?.map(markdownProse) ?? []),
      ...claimBlocks(run, language),
    ]),
    ...section(words.limits, [listBlock(run.limits)]),
    ...questionLinks(run, related, language, fileOf),
    trapOf(run, related[0], language),
    ...section(words.verdicts, [
      run.verdicts.some(({ measurement }) => measurement === undefined) ? words.methodText : '',
      ...(hasVerdicts ? verdictBlocks(run, language) : []),
    ]),
    ...section(
      words.counterexamples,
      counterexamples.length === 0 ? [] : [counterexamplesLead(run, language), ...counterexamples],
    ),
    ...section(words.measurements, [...measurementBlocks(run, language), ...(language === 'en' ? appendix(run) : [])]),
    ...section(words.replays, [
      words.replaysLead(run.lab),
      hasVerdicts ? replayBlock(run, run.verdicts, words, Object.values(run.witnesses)) : '',
    ]),
    ...(['source', 'starter'] as const).flatMap((kind) =>
      section(words[kind], files?.[kind] ? [codeBlock(files[kind])] : []),
    ),
  ]);
}

function verdictBlocks(run: LabRunData, language: Language): string[] {
  const words = reportWords[language];
  if (!isRecorded(run))
    return [setupLine(run, words), ...judgedClaims(run).map((claim) => verdictBox(run, claim, words, false))];
  // A recorded row has the runs of all scenarios of its claim and variant, and everything else of one scenario.
  const byClaim = judgedClaims(run).flatMap((id) => run.verdicts.filter(({ claim }) => claim === id));
  const rows = byClaim.map(({ claim, variant, runs, scenario = '–', verdict, measurement }) => [
    measurement === undefined ? `${claim} · ${words.term(variant)}` : claim,
    formatNumber(runs),
    markdownProse(scenario),
    measurement === undefined
      ? runVerdictText(verdict, words)
      : `${claimVerdictText(measurement.found, words)} (${words.term(measurement.basis)})`,
  ]);
  return [
    markdownTable(
      words.recordedColumns.map((name) => ({ name })),
      rows,
    ),
  ];
}

function counterexamplesLead({ witnesses }: LabRunData, language: Language): string {
  const { counterexamplesLead: lead, timedStepsLead, narratedStepsLead } = reportWords[language];
  const keys = Object.values(witnesses).map(({ told }) => (told === undefined ? narratedStepsLead : timedStepsLead));
  return [lead, ...new Set(keys)].join(language === 'zh' ? '' : ' ');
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
  // The reader can skip a claim that is plainly true. The others need their reason. A recording has it only here.
  const item = ({ id, text, verdict, scope }: (typeof claims)[number]): string => {
    const reason = verdict === 'confirmed' && !isRecorded(run) ? '' : ` ${markdownProse(words.sentence(scope, true))}`;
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

/** The trap of a question that is mainly about the lab. It assumes the default parameters. */
function trapOf({ lab, parameters }: LabRunData, main: Question | undefined, language: Language): string {
  if (main === undefined || parameters !== undefined || relevance(main, lab) < 2) return '';
  const trap = main.texts[language].parts.get('trap')?.lines.map(({ text }) => text) ?? [];
  return `**${wordsOf(language).trap}** ${trap.join(' ').trim()}`;
}

/** The charts and tables that the lesson does not show, and the cost of the fix. */
function measurementBlocks(run: LabRunData, language: Language): string[] {
  const words = reportWords[language];
  const leading = leadingResult(run);
  const cost = priceTable(run, words);
  const costSystems = new Set(run.price?.flatMap(({ after }) => run.figures[after]?.systems ?? []));
  return [
    ...Object.keys(run.charts).flatMap((name) => (name === leading ? [] : resultBlock(run, name, language))),
    ...Object.entries(run.tables).flatMap(([name, table]) =>
      name === leading && !Object.hasOwn(run.charts, name)
        ? []
        : tableBlock(tableWithSystems(table, language), run.figures),
    ),
    ...(cost === '' ? [] : [`**${words.cost}**`, cost, markdownText(testedOn([...costSystems], language))]),
  ];
}
