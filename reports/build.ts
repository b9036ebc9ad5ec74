/**
 * Renders run data as reports: `<lab>.md` and `<lab>.evidence.md` in both languages, `bench-<name>.md`, `index.md`,
 * `charts/*.svg`, `data/*.json`, the offline page `index.html`, and the evidence of recordings in `pages/recorded/`.
 * `renderReports` returns the files, and `buildReports` also writes them.
 *
 * The same runs produce the same bytes in any order. If a template cannot be filled, no report is written, but the data
 * of new runs is still saved. Files that mqlab did not generate are never overwritten or deleted
 * (`generated-files.ts`).
 */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { drawChart, drawWitness } from './charts/draw.ts';
import { drawPipeline } from './charts/pipeline.ts';
import { atWidth } from './charts/theme.ts';
import { isGeneratedFile, OutputError, removeGenerated, withMark, writeReportFiles } from './generated-files.ts';
import { guideFile } from './guide-markdown.ts';
import { isLanguage, type Language, languages, perLanguage } from './language/languages.ts';
import { wordsOf } from './language/words.ts';
import { checkRunData, readRunData, runDataFiles, runDataText, runName, writeRunData } from './load-run-data.ts';
import { mainLabsFirst } from './main-labs.ts';
import { chartPath, evidenceFile, repeatedWitnesses, reportFile, witnessChartName } from './markdown-blocks.ts';
import { listOwnReports } from './own-reports.ts';
import { EDITOR_FILE } from './page/editor-html.ts';
import { anchor, reportAnchor } from './page/inline-markdown.ts';
import { narrowPath, type PageDocument } from './page/markdown-page.ts';
import { renderPage } from './page/page.ts';
import { guideFrom, PAGES, reportPage } from './page/report-page.ts';
import { benchReportName, renderBench } from './render-bench.ts';
import { renderEvidence } from './render-evidence.ts';
import { recordingsList, renderIndex } from './render-index.ts';
import { type LabText, renderLab } from './render-lab.ts';
import { pipelinePath, renderLesson } from './render-lesson.ts';
import { chartName, type QuestionFile } from './render-summary.ts';
import { type BenchRunData, benchRunSchema, type LabRunData, labRunSchema, type RunData } from './run-data.ts';
import { questionProblems } from './study/check-question.ts';
import { reportLanguage } from './study/fill.ts';
import { translatedRun } from './study/labels.ts';
import type { Question, Questions } from './study/load-questions.ts';
import { localRuns } from './study/local-runs.ts';
import { isRecorded, lessonName, lessonRun, quotedRun, standInOf } from './study/recorded.ts';
import { loadReference } from './study/reference.ts';
import { leadingResult } from './study/report-outlines.ts';
import { cardsOf, studyFiles, summariesOf } from './study-site.ts';

const RECORDED_PAGES = `${PAGES}/recorded`;

type Report = PageDocument & { readonly file: string };

type RenderOptions = {
  /** The questions of the study guide, from `loadQuestions()`. Without them, only the reports are rendered. */
  readonly questions?: Questions;
  /** Called for each question that has no text yet, and for each problem in a question. */
  readonly onProblem?: (problem: string) => void;
  /** The language of the files named `NAME.md`. The other language is in `NAME.LANGUAGE.md`. Defaults to `en`. */
  readonly language?: string;
  readonly title?: string;
  /** Omits the page, the links to it and the run data, for files that are read on a code host. */
  readonly isMarkdownOnly?: boolean;
  /** The checkout, relative to the reports and with a final slash. Lessons then link to its source files. */
  readonly checkout?: string;
  /** The engine pack from `enginePack()` in `labs/`. Without it, the page has no playground. */
  readonly engine?: Uint8Array | undefined;
  /** The script from `editorScript()` in `labs/`. Without it and the engine, the page has no lab editor. */
  readonly editor?: Uint8Array | undefined;
};

type BuildOptions = RenderOptions & {
  /** A directory of run data files. */
  readonly runDataDir?: string;
  /** Run data to merge with `runDataDir`. It replaces a stored run of the same name. */
  readonly runs?: readonly RunData[];
  readonly outDir: string;
};

function primaryLanguage({ language = 'en' }: RenderOptions): Language {
  return isLanguage(language) ? language : 'en';
}

/** The text template in the run data of an earlier release. */
function textOf(run: LabRunData, options: RenderOptions): LabText | undefined {
  const language = options.language ?? 'en';
  if (isRecorded(run)) return undefined;
  const template = run.text[language];
  if (template !== undefined) return { template, origin: `text.${language}.md of lab ${run.lab}` };
  if (options.questions !== undefined && run.text.en !== undefined)
    return { template: run.text.en, origin: `text.en.md of lab ${run.lab}` };
  const written = Object.keys(run.text);
  if (written.length === 0 && isLanguage(language)) return undefined;
  const available = written.length === 0 ? languages : written;
  throw new Error(`Lab ${run.lab} has no text in language "${language}"; available: ${available.join(', ')}`);
}

const evidenceAnchor = (lab: string, language: Language): string => anchor(`evidence.${lab}`, language);

const pageOf = (file: string): string => file.replace(/md$/, 'html');

/** The places of a lab's files on the page. */
function anchorsOf(lab: string): [file: string, anchor: string][] {
  return languages.flatMap((language): [string, string][] => [
    [reportFile(lab, language), `#${reportAnchor(lab, language)}`],
    [evidenceFile(lab, language), `#${evidenceAnchor(lab, language)}`],
  ]);
}

/** Draws the charts and the timelines of a run in English. */
function addCharts(run: RunData, charts: Map<string, string>): void {
  const report = runName(run);
  const prefix = run.schema === labRunSchema ? lessonName(run) : report;
  for (const [name, chart] of Object.entries(run.charts))
    charts.set(chartPath(report, name), drawChart(chartId(prefix, name), chart));
  if (run.schema !== labRunSchema) return;
  for (const [name, witness] of Object.entries(run.witnesses)) {
    if (isUnseen(run, name)) continue;
    const timeline = witnessChartName(name);
    charts.set(chartPath(report, timeline), drawWitness(chartId(prefix, timeline), witness));
  }
}

/** The lessons of one lab and their evidence, and the charts of its translations. */
function labReports(
  run: LabRunData,
  questions: readonly Question[],
  options: RenderOptions,
  charts: Map<string, string>,
): Report[] {
  const text = textOf(run, options);
  const lessonId = lessonName(run);
  const placeOf = (language: Language) => ({
    run,
    id: anchor(lessonId, language),
    titleId: reportAnchor(lessonId, language),
    file: reportFile(lessonId, language),
  });
  if (text !== undefined) return [{ ...placeOf('en'), markdown: renderLab(run, text) }];
  const fileOf: QuestionFile = ({ name }, language) => guideFile(name, language, primaryLanguage(options));
  return languages.flatMap((language) => {
    if (language !== 'en') {
      for (const [name, chart] of Object.entries(translatedRun(run, language).charts)) {
        const translated = chartName(name, language);
        charts.set(chartPath(run.lab, translated), drawChart(chartId(lessonId, translated), chart));
      }
    }
    if (run.pipeline !== undefined) charts.set(pipelinePath(run.lab, language), drawPipeline(run.pipeline, language));
    const anchors = new Map([
      ...anchorsOf(lessonId),
      ...questions.map((question) => [fileOf(question, language), `#${anchor(question.id, language)}`] as const),
    ]);
    const { checkout } = options;
    const markdown = renderLesson(run, language, questions, { fileOf, checkout });
    const lesson = { ...placeOf(language), markdown, language, anchors };
    const evidence = renderEvidence(run, language, questions, fileOf, checkout === undefined);
    const file = evidenceFile(run.lab, language);
    return [lesson, { id: evidenceAnchor(run.lab, language), file, markdown: evidence, language, anchors }];
  });
}

/**
 * Returns the lessons of a recording for the guide, and adds its evidence to `files` as separate pages.
 *
 * @param local The user's run of the lab, which the questions do not quote.
 */
function recordedLessons(
  run: LabRunData,
  local: LabRunData | undefined,
  questions: readonly Question[],
  options: RenderOptions,
  files: Map<string, string>,
): PageDocument[] {
  const charts = new Map<string, string>();
  addCharts(run, charts);
  addNarrowChart(run, charts);
  const evidenceFiles = languages.map((language) => evidenceFile(run.lab, language));
  return labReports(run, questions, options, charts).flatMap(({ file, language = 'en', ...report }) => {
    const isEvidence = evidenceFiles.includes(file);
    const path = `${RECORDED_PAGES}/${pageOf(file)}`;
    const [guide, pages] = isEvidence ? [guideFrom(path), ''] : ['', `${RECORDED_PAGES}/`];
    const anchors = new Map([...report.anchors!].map(([each, place]) => [each, guide + place]));
    for (const each of evidenceFiles) anchors.set(each, pages + pageOf(each));
    if (local !== undefined)
      anchors.set(reportFile(run.lab, language), `#${reportAnchor(run.lab, reportLanguage(local, language))}`);
    const document = { ...report, language, anchors, charts };
    if (isEvidence) files.set(path, reportPage(path, document));
    return isEvidence ? [] : document;
  });
}

/** Orders the main labs first, and the others by their lowest claim id. */
function labOrder(a: LabRunData, b: LabRunData): number {
  const lowest = ({ claims }: LabRunData): number => Math.min(...claims.map(({ id }) => Number(id.slice(1))));
  return mainLabsFirst(a.lab, b.lab) || lowest(a) - lowest(b) || (a.lab < b.lab ? -1 : 1);
}

/**
 * Renders all report files.
 *
 * @returns The contents by path, relative to the output directory.
 * @throws TemplateError if a lab's text cannot be filled.
 * @example
 * const html = renderReports([], { questions: loadQuestions() }).get('index.html');
 */
export function renderReports(runs: readonly RunData[], options: RenderOptions = {}): Map<string, string> {
  const labs = runs.filter((run): run is LabRunData => run.schema === labRunSchema).sort(labOrder);
  const benches = runs
    .filter((run): run is BenchRunData => run.schema === benchRunSchema)
    .sort((a, b) => (a.bench < b.bench ? -1 : 1));
  const files = new Map<string, string>();
  const charts = new Map<string, string>();
  for (const run of [...labs, ...benches]) addCharts(run, charts);
  const questions = writtenQuestions(labs, options);
  const claimsFile = questions.length === 0 ? 'index.md' : 'claims.md';
  const labAnchors = new Map(labs.flatMap(({ lab }) => anchorsOf(lab)));
  const index = { id: 'claims', file: claimsFile, markdown: renderIndex(labs, benches), anchors: labAnchors };
  const documents = [
    ...labs.flatMap((run) => labReports(run, questions, options, charts)),
    ...benches.map((run) => ({
      id: benchReportName(run),
      file: `${benchReportName(run)}.md`,
      markdown: renderBench(run),
    })),
  ];
  for (const { file, markdown } of [index, ...documents]) files.set(file, markdown);
  for (const [path, svg] of charts) files.set(path, svg);
  const byLab = quotedRuns(labs, options);
  const language = primaryLanguage(options);
  const reference = loadReference();
  const cards = perLanguage((each) => cardsOf(questions, byLab, each));
  if (questions.length > 0) {
    for (const each of languages) {
      for (const [path, text] of studyFiles(questions, reference, byLab, each, language, !options.isMarkdownOnly))
        files.set(path, text);
      files.set(`anki.${each}.txt`, cards[each]);
    }
  }
  for (const [path, text] of files) if (path.endsWith('.md')) files.set(path, withMark(text));
  if (options.isMarkdownOnly) return files;
  for (const run of [...labs, ...benches]) files.set(`data/${runName(run)}.json`, runDataText(run));
  const recordings = [...byLab.values()].map(lessonRun).filter(isRecorded);
  const recordedReports = recordings.flatMap((run) => {
    const evidence = evidenceFile(run.lab, 'en');
    if (!labAnchors.has(evidence)) labAnchors.set(evidence, `${RECORDED_PAGES}/${pageOf(evidence)}`);
    const local = labs.find(({ lab }) => lab === run.lab);
    return recordedLessons(run, local, questions, options, files);
  });
  const notRun = recordings.filter((run) => standInOf(run) === undefined);
  for (const run of labs) addNarrowChart(run, charts);
  const engine = questions.length === 0 ? undefined : options.engine;
  const editor = engine && options.editor;
  if (editor !== undefined) files.set(EDITOR_FILE, new TextDecoder().decode(editor));
  const page = {
    title: options.title ?? (questions.length === 0 ? 'mqlab reports' : wordsOf(language).title),
    language,
    runs: byLab,
    localRuns: localRuns(labs),
    questions,
    summaries: perLanguage((each) => summariesOf(questions, byLab, each)),
    reference,
    cards,
    documents: [{ ...index, markdown: index.markdown + recordingsList(notRun) }, ...documents, ...recordedReports],
    charts,
    engine,
    // A browser must not take the script of an earlier build from its cache.
    editor: editor && `${EDITOR_FILE}?${hash('sha256', editor).slice(0, 12)}`,
  };
  files.set('index.html', renderPage(page));
  return files;
}

/** Draws a lesson's chart for phones too. Drawing is slow, so the charts of its evidence shrink instead. */
function addNarrowChart(run: LabRunData, charts: Map<string, string>): void {
  for (const language of languages)
    for (const [leading, chart] of Object.entries(translatedRun(withLeadingResult(run), language).charts)) {
      const name = chartName(leading, language);
      const svg = atWidth('narrow', () => drawChart(chartId(lessonName(run), `${name}-narrow`), chart));
      charts.set(narrowPath(chartPath(run.lab, name)), svg);
    }
}

/** A run without the charts that only its evidence would show. */
function withLeadingResult(run: LabRunData): LabRunData {
  const leading = leadingResult(run);
  return { ...run, charts: Object.fromEntries(Object.entries(run.charts).filter(([name]) => name === leading)) };
}

/** A counterexample that repeats an earlier one gets no chart, unless the lab's text refers to it. */
function isUnseen(run: LabRunData, name: string): boolean {
  return repeatedWitnesses(run.witnesses).has(name) && !Object.values(run.text).join().includes(`{{witness:${name}}}`);
}

/** The runs that questions quote. */
function quotedRuns(labs: readonly LabRunData[], { questions }: RenderOptions): Map<string, LabRunData> {
  const runs = new Map(questions?.recorded?.map((run) => [run.lab, run]));
  for (const run of labs) runs.set(run.lab, quotedRun(run, runs.get(run.lab)));
  return runs;
}

/** Returns the questions that have texts, and reports their problems. */
function writtenQuestions(labs: readonly LabRunData[], options: RenderOptions): readonly Question[] {
  const { questions: { written, gaps } = { written: [], gaps: [] }, onProblem } = options;
  if (onProblem === undefined) return written;
  const runs = quotedRuns(labs, options);
  for (const gap of gaps) onProblem(`not written yet: ${gap}`);
  for (const question of written) for (const problem of questionProblems(question, runs, written)) onProblem(problem);
  return written;
}

function chartId(report: string, name: string): string {
  return `${report}-${name}`.replace(/[^\w-]/g, '-');
}

/**
 * Reads run data, renders the reports and writes them.
 *
 * @returns The paths written, relative to `outDir`.
 * @throws RunDataError if run data is invalid.
 * @throws OutputError if a file of the user's would be overwritten.
 */
export function buildReports(options: BuildOptions): string[] {
  const byName = new Map<string, RunData>();
  // The first run creates the directory. Without new runs, a missing directory is an error.
  const isFirst = options.runs !== undefined && options.runDataDir !== undefined && !existsSync(options.runDataDir);
  for (const run of options.runDataDir === undefined || isFirst ? [] : ownRunData(options.runDataDir))
    byName.set(runName(run), run);
  for (const run of options.runs ?? []) byName.set(runName(run), checkRunData(run, `run data of ${runName(run)}`));
  try {
    const files = renderReports([...byName.values()], options);
    writeReportFiles(options.outDir, files);
    listOwnReports(options.outDir);
    removeObsolete(options.outDir, files, new Set(byName.keys()));
    return [...files.keys()];
  } catch (error) {
    // A run took minutes, so its data is saved even if its report cannot be.
    const dataDir = join(options.outDir, 'data');
    const saved = (options.runs ?? []).map((run) => writeRunData(dataDir, run));
    if (error instanceof OutputError && saved.length > 0) {
      error.message += ` The results are saved in ${dataDir}, and \`mqlab report build\` renders them.`;
    }
    throw error;
  }
}

function ownRunData(directory: string): RunData[] {
  return runDataFiles(directory)
    .filter((file) => isGeneratedFile(file))
    .map((file) => readRunData(file));
}

/** Deletes the generated charts and pages that the rebuilt reports no longer have. */
function removeObsolete(outDir: string, files: ReadonlyMap<string, string>, reports: ReadonlySet<string>): void {
  removeGenerated(join(outDir, 'charts'), (name) => {
    const report = /^([a-z][a-z0-9-]*)\.[\w.-]+\.svg$/.exec(name)?.[1] ?? '';
    return reports.has(report) && !files.has(`charts/${name}`);
  });
  removeGenerated(join(outDir, RECORDED_PAGES), (name) => !files.has(`${RECORDED_PAGES}/${name}`));
}
