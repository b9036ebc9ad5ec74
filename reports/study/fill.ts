/**
 * What a question's text asks for by name, taken from the runs: words inside a sentence (a figure, a verdict), and blocks that stand alone on
 * their line (a story, a chart, a table, code). The result is a list of pieces, which `question-markdown.ts` and the page write in their ways.
 *
 * Invariant: a name that a run does not hold is a problem that says what is there. A lab that has not run here is none: its pieces say so, and the rest
 * of the page stands.
 */
import type { ChartSpec } from '../chart-spec.ts';
import { markdownText } from '../escape.ts';
import { formatFigure, formatFigureFully, formatNumber, formatSpread } from '../format.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { Line, PartName } from '../question-text.ts';
import type { ClaimVerdict, CodeExcerpt, Cure, LabRunData, Table, Witness } from '../run-data.ts';
import { lintDigits, replacePlaceholders } from '../template.ts';
import type { Question } from './load-questions.ts';
import { isRecorded } from './recorded.ts';

export type Piece =
  | { readonly kind: 'text'; readonly markdown: string }
  | { readonly kind: 'story'; readonly lab: string; readonly name: string; readonly story: Witness | Cure }
  | { readonly kind: 'chart'; readonly lab: string; readonly name: string; readonly chart: ChartSpec }
  | { readonly kind: 'table'; readonly lab: string; readonly name: string; readonly table: Table }
  | { readonly kind: 'code'; readonly code: CodeExcerpt }
  /** Nothing of this run: why, in the reader's language. */
  | { readonly kind: 'absent'; readonly why: string };

export type Sources = {
  readonly language: Language;
  readonly question: Question;
  readonly runs: ReadonlyMap<string, LabRunData>;
  /** All questions that are written, for links between them. */
  readonly questions: readonly Question[];
};

const blockKinds = ['story', 'chart', 'table', 'code', 'java'] as const;
const inlineKinds = ['figure', 'verdict', 'runs', 'version', 'setting', 'given', 'question', 'lab'] as const;

type Result<T> = T | { readonly problem: string };

/** `{{chart:dedup/price-p99}}` alone on its line. */
const aloneOnLine = /^\s*\{\{\s*([a-z-]+):([^}|]*?)\s*\}\}\s*$/;

/** Every name that a text asks for, as written: both languages must ask for the same. */
export function namesIn(source: string): string[] {
  return [...source.matchAll(/\{\{\s*([a-z-]+):([^}]*?)\s*\}\}/g)]
    .filter(([, kind]) => kind !== 'given')
    .map(([, kind, name]) => `${kind}:${name}`);
}

/** Parts that are lists of words for other parts. */
export const wordLists: ReadonlySet<PartName> = new Set(['cast', 'labels', 'try']);

/** Lines of a part to pieces. Problems carry line numbers. */
export function fillLines(lines: readonly Line[], sources: Sources, problems: string[]): Piece[] {
  const pieces: Piece[] = [];
  let text: string[] = [];
  const close = (): void => {
    const markdown = text.join('\n').trim();
    if (markdown !== '') pieces.push({ kind: 'text', markdown });
    text = [];
  };
  for (const { number, text: line } of lines) {
    const block = aloneOnLine.exec(line);
    if (block !== null && (blockKinds as readonly string[]).includes(block[1]!)) {
      close();
      const piece = fillBlock(block[1] as (typeof blockKinds)[number], block[2]!, sources);
      if ('problem' in piece) problems.push(`line ${number}: ${line.trim()}: ${piece.problem}`);
      else pieces.push(piece);
      continue;
    }
    const fill = (kind: string, name: string, form: string | undefined): Result<string> =>
      fillInline(kind, name, form, sources);
    text.push(withOpenVerdicts(replacePlaceholders(line, number, fill, problems), sources.language));
  }
  close();
  return pieces;
}

/** "Holds only if the id is stable" goes on as a sentence; "Not decided here: the id is stable" has to stop first. */
function withOpenVerdicts(text: string, language: Sources['language']): string {
  const { inconclusive, 'not measurable here': notMeasured } = wordsOf(language).verdicts;
  return [inconclusive, notMeasured].reduce((line, word) => line.replaceAll(`**${word}** `, `**${word}**: `), text);
}

/** The digit rule: figures come from runs. */
export function typedDigits(source: string, problems: string[]): void {
  lintDigits(source, problems);
}

type Named = { readonly lab: string; readonly name: string; readonly run: LabRunData | undefined };

function named(text: string, sources: Sources): Result<Named> {
  const [, lab, name] = /^([a-z][a-z0-9-]*)\/(.+)$/.exec(text) ?? [];
  if (lab === undefined || name === undefined) return { problem: 'write LAB/NAME' };
  return { lab, name, run: sources.runs.get(lab) };
}

/** An entry of a run by its name. */
function entryOf<T>(entries: Readonly<Record<string, T>>, what: string, { lab, name }: Named): Result<{ entry: T }> {
  if (Object.hasOwn(entries, name)) return { entry: entries[name]! };
  return { problem: `lab ${lab} has no ${what} "${name}"; it has ${Object.keys(entries).join(', ') || 'none'}` };
}

function fillBlock(kind: (typeof blockKinds)[number], name: string, sources: Sources): Result<Piece> {
  if (kind === 'java') {
    const { java } = sources.question;
    if (Object.hasOwn(java, name)) return { kind: 'code', code: java[name]! };
    return {
      problem: `no Java excerpt "${name}" in the question's folder; it has ${Object.keys(java).join(', ') || 'none'}`,
    };
  }
  const at = named(name, sources);
  if ('problem' in at) return at;
  const { run, lab } = at;
  const words = wordsOf(sources.language);
  if (run === undefined) return { kind: 'absent', why: words.labNotRun(lab) };
  switch (kind) {
    case 'story': {
      const stories: Readonly<Record<string, Witness | Cure>> = { ...run.cures, ...run.witnesses };
      if (stories[at.name] === undefined && run.witnessesAbsent?.includes(at.name))
        return { kind: 'absent', why: words.nothingBroke };
      const found = entryOf(stories, 'story', at);
      return 'problem' in found ? found : { kind, lab, name: at.name, story: found.entry };
    }
    case 'chart': {
      if (Object.hasOwn(run.notMeasured ?? {}, at.name))
        return { kind: 'absent', why: `${words.verdicts['not measurable here']}: ${run.notMeasured![at.name]}.` };
      const found = entryOf(run.charts, 'chart', at);
      return 'problem' in found ? found : { kind, lab, name: at.name, chart: found.entry };
    }
    case 'table': {
      const found = entryOf(run.tables, 'table', at);
      return 'problem' in found ? found : { kind, lab, name: at.name, table: found.entry };
    }
    case 'code': {
      const found = entryOf(run.code ?? {}, 'code', at);
      return 'problem' in found ? found : { kind, code: found.entry };
    }
  }
}

function fillInline(kind: string, name: string, form: string | undefined, sources: Sources): Result<string> {
  if ((blockKinds as readonly string[]).includes(kind)) return { problem: 'stands alone on its line' };
  if (!(inlineKinds as readonly string[]).includes(kind))
    return { problem: `unknown kind "${kind}"; kinds: ${[...inlineKinds, ...blockKinds].join(', ')}` };
  if (form !== undefined && kind !== 'figure') return { problem: `|${form} is for figures only` };
  if (kind === 'given') return name === '' ? { problem: 'nothing given' } : markdownText(name);
  const words = wordsOf(sources.language);
  if (kind === 'question') {
    const other = sources.questions.find(({ id }) => id === name);
    // A question that is not written yet has no page to lead to.
    return other === undefined ? words.anotherQuestion : `[${other.texts[sources.language].title}](${other.name}.md)`;
  }
  if (kind === 'lab') return labLink(name, sources);
  const at = named(name, sources);
  if ('problem' in at) return at;
  const { run } = at;
  if (run === undefined) return kind === 'verdict' ? words.verdicts.inconclusive : '…';
  switch (kind) {
    case 'figure': {
      if (Object.hasOwn(run.notMeasured ?? {}, at.name)) return `(${words.verdicts['not measurable here']})`;
      const found = entryOf(run.figures, 'figure', at);
      if ('problem' in found) return found;
      if (form === undefined) return words.units(formatFigure(found.entry));
      if (form === 'full') return words.units(formatFigureFully(found.entry));
      if (form === 'spread') return formatSpread(found.entry);
      if (form === 'value') return formatNumber(found.entry.value);
      return { problem: `unknown form |${form}; forms: full, spread, value` };
    }
    case 'verdict': {
      const verdict = verdictOf(run, at.name);
      return typeof verdict === 'string' ? `**${words.verdicts[verdict]}**` : verdict;
    }
    case 'runs': {
      const rows = run.verdicts.filter(({ claim }) => claim === at.name);
      if (rows.length === 0) return { problem: `lab ${at.lab} judged no claim "${at.name}"` };
      return formatNumber(rows.reduce((sum, row) => sum + row.runs, 0));
    }
    case 'version': {
      const found = entryOf(run.versions, 'version', at);
      return 'problem' in found ? found : markdownText(found.entry);
    }
    default: {
      const found = entryOf(run.settings, 'setting', at);
      return 'problem' in found ? found : markdownText(found.entry);
    }
  }
}

/** To the lab's report, where there is one. */
export function labLink(lab: string, { runs }: Sources): string {
  const run = runs.get(lab);
  return run === undefined || isRecorded(run) ? `\`${lab}\`` : `[${lab}](${lab}.md)`;
}

/** What becomes of a claim in a lab's run; a claim that this run's targets do not bear on is undecided. */
export function verdictOf(run: LabRunData, claim: string): Result<ClaimVerdict> {
  const row = run.verdicts.find((each) => each.claim === claim);
  if (row !== undefined) return row.claimVerdict;
  if (run.claims.some(({ id }) => id === claim)) return 'inconclusive';
  return { problem: `lab ${run.lab} has no claim "${claim}"; it has ${run.claims.map(({ id }) => id).join(', ')}` };
}
