/**
 * Fills the sections of a question. A question can quote any lab, so its placeholders have the form `kind:LAB/NAME`.
 * A lab that has not been run is not an error. Its placeholders become notes, and the rest of the page still renders.
 */
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { reportFile } from '../markdown-blocks.ts';
import {
  entryOf,
  fillPlaceholders,
  type Kinds,
  type Locate,
  type Piece,
  PlaceholderError,
  runKinds,
} from '../placeholders.ts';
import type { Figure, LabRunData } from '../run-data.ts';
import { narrationOf, STORY_FILE, storySides } from '../story/written-story.ts';
import { type Line, type PartName, splitAtHeadings } from '../template.ts';
import type { Question } from './load-questions.ts';
import { isRecorded, lessonName, lessonRun } from './recorded.ts';

export type Sources = {
  readonly language: Language;
  readonly question: Question;
  readonly runs: ReadonlyMap<string, LabRunData>;
  /** All questions, for links between them. */
  readonly questions: readonly Question[];
  /** Whether recorded runs have a report too, as they do in the page. */
  readonly hasRecordedReports?: boolean;
};

/** Sections that hold `- KEY = VALUE` lines instead of prose. */
export const wordLists: ReadonlySet<PartName> = new Set(['labels', 'try']);

/** Rounds to two significant digits, as a person would say it. Counts and settings stay exact. */
function spoken(figure: Figure): Figure {
  const isExact = figure.unit === 'count' || figure.label === 'given';
  return isExact ? figure : { ...figure, value: Number(figure.value.toPrecision(2)) };
}

function questionKinds(sources: Sources): Kinds {
  const { language, question, questions, runs } = sources;
  const words = wordsOf(language);
  const locate: Locate = (reference) => {
    const [, lab, name] = /^([a-z][a-z0-9-]*)\/(.+)$/.exec(reference) ?? [];
    if (lab === undefined || name === undefined) throw new PlaceholderError('expected LAB/NAME');
    return { lab, name, run: runs.get(lab) };
  };
  const { inline, block } = runKinds(locate, words, spoken);
  return {
    inline: {
      ...inline,
      question: (id) => {
        const other = questions.find((each) => each.id === id);
        // A question that has no text yet has no page to link to.
        return other === undefined ? words.anotherQuestion : `[${other.texts[language].title}](${other.name}.md)`;
      },
      lab: (lab) => labLink(lab, sources),
    },
    block: {
      ...block,
      java: (name) => ({ kind: 'code', code: entryOf(question.java, 'Java excerpt', name) }),
      diagram: (name) => ({ kind: 'diagram', name, diagram: entryOf(question.diagrams, 'diagram', name) }),
      story: (name) => {
        const side = storySides.find((each) => each === name);
        if (side === undefined)
          throw new PlaceholderError(`no story named "${name}"; allowed: ${storySides.join(', ')}`);
        if (question.story === undefined) throw new PlaceholderError(`the question has no ${STORY_FILE}`);
        return { kind: 'story', side, narration: narrationOf(question.story, side, language) };
      },
    },
  };
}

export function fillLines(lines: readonly Line[], sources: Sources, problems: string[] = []): Piece[] {
  return fillPlaceholders(lines, questionKinds(sources), problems);
}

/** The unfilled lines of a section. */
export function partLines({ question, language }: Sources, name: PartName): readonly Line[] {
  return question.texts[language].parts.get(name)?.lines ?? [];
}

export function fillPart(sources: Sources, name: PartName): Piece[] {
  return fillLines(partLines(sources, name), sources);
}

/** The question's primary sources as a Markdown list. All languages share the list in the English text. */
export function referencesOf({ texts }: Question): string {
  return (texts.en.parts.get('sources')?.lines ?? [])
    .map(({ text }) => text)
    .join('\n')
    .trim();
}

/** The Markdown of the text pieces, without blocks. */
export function proseOf(pieces: readonly Piece[]): string {
  return pieces.flatMap((piece) => (piece.kind === 'text' ? [piece.markdown] : [])).join('\n\n');
}

/** The `### before` and `### after` halves of the `code` section. `pieces` is the rest, which is collapsed if there is Java. */
export function codeSides(sources: Sources): { side?: string; title?: string; pieces: Piece[]; java: Piece[] }[] {
  const words = wordsOf(sources.language);
  const isJava = (piece: Piece): boolean => piece.kind === 'code' && piece.code.language === 'java';
  return splitAtHeadings(partLines(sources, 'code')).map(({ heading, lines }) => {
    const pieces = fillLines(lines, sources);
    const side = heading?.text.toLowerCase();
    const title = side === 'before' || side === 'after' ? words[side] : heading?.text;
    return { side, title, pieces: pieces.filter((piece) => !isJava(piece)), java: pieces.filter(isJava) };
  });
}

/** A report that is rendered from a text template exists only in English. */
export function reportLanguage(run: LabRunData, language: Language): Language {
  return run.text.en === undefined ? language : 'en';
}

/** The name and the language of the lesson that a question on the page links to. */
export function lessonPlace(run: LabRunData, language: Language): readonly [name: string, language: Language] {
  return [lessonName(run), reportLanguage(lessonRun(run), language)];
}

/** A link to the lab's report, or the lab's name if there is no report. */
export function labLink(lab: string, sources: Pick<Sources, 'runs' | 'language' | 'hasRecordedReports'>): string {
  const { runs, language, hasRecordedReports } = sources;
  const run = runs.get(lab);
  if (run === undefined || (isRecorded(run) && !hasRecordedReports)) return `\`${lab}\``;
  const file = hasRecordedReports ? lessonPlace(run, language) : ([lab, reportLanguage(run, language)] as const);
  return `[${lab}](${reportFile(...file)})`;
}
