/** Renders a question as HTML in one language. `template.ts` defines its sections. */
import type { ChartSpec } from '../chart-spec.ts';
import { drawDiagram, translatedDiagram } from '../charts/diagram.ts';
import { drawChart } from '../charts/draw.ts';
import { atWidth } from '../charts/theme.ts';
import { escapeXml, jsonAttribute } from '../escape.ts';
import { formatNumber } from '../format.ts';
import type { Language } from '../language/languages.ts';
import { reportWords } from '../language/report-words.ts';
import { type Words, wordsOf } from '../language/words.ts';
import type { Piece } from '../placeholders.ts';
import { questionsOf, relevance } from '../render-summary.ts';
import type { LabRunData, VerdictRow } from '../run-data.ts';
import { storyHtml } from '../story/story-html.ts';
import { storyRunOf } from '../story/story-run.ts';
import { claimTextIn, commonClaimsOf } from '../study/common-claims.ts';
import { exerciseLinksOf } from '../study/exercise.ts';
import { codeSides, fillLines, fillPart, lessonPlace, proseOf, referencesOf, type Sources } from '../study/fill.ts';
import { followUpTerms } from '../study/key-terms.ts';
import { labelled, labelsOf, translatedRun } from '../study/labels.ts';
import { labsOf, listIn, type Question } from '../study/load-questions.ts';
import { isRecorded, lessonRun, recordedOn, standInOf } from '../study/recorded.ts';
import { chartWithSystems, systemsOfClaim, tableWithSystems, testedOn } from '../systems.ts';
import { type PartName, splitAtHeadings } from '../template.ts';
import { codeBlockHtml } from './code-html.ts';
import { courseInvitationHtml } from './course-html.ts';
import { editorLinksOf } from './editor-html.ts';
import { exerciseLink } from './exercise-html.ts';
import { anchor, blocksHtml, lineHtml, plain, reportAnchor, tones, trapHtml } from './inline-markdown.ts';
import { responsiveChart } from './markdown-page.ts';
import { experimentLink, plannerLink, playLink } from './playground-html.ts';
import { tableHtml } from './table-html.ts';

type QuestionPlace = {
  readonly number: number;
  /** Whether the page has the playground. */
  readonly isPlayed?: boolean;
  /** Whether it has the lab editor. */
  readonly isEdited?: boolean;
  readonly before?: Question;
  readonly after?: Question;
};

export function questionHtml(question: Question, sources: Sources, place: QuestionPlace): string {
  const { language } = sources;
  const words = wordsOf(language);
  const text = question.texts[language];
  const part = (name: PartName): string => piecesHtml(fillPart(sources, name), sources);
  const headed = (name: keyof Words['headings'], body: string): string =>
    body === ''
      ? ''
      : `<section class="part-${name}">\n<h2>${escapeXml(words.headings[name])}</h2>\n${body}\n</section>`;
  const link = (other: Question | undefined, label: string): string =>
    other === undefined
      ? '<span></span>'
      : `<a href="#${anchor(other.id, language)}"><small>${escapeXml(label)}</small> ${escapeXml(plain(other.texts[language].title))}</a>`;
  const references = referencesOf(question);
  const hasDiagram = text.parts.has('diagram');
  const tryIt =
    place.isPlayed === true
      ? (place.isEdited ? editorLinksOf(question, sources.questions, language) : '') +
        experimentLink(sources) +
        playLink(question.id, language) +
        plannerLink(question.id, language)
      : '';
  return `<article class="view question" id="${anchor(question.id, language)}" lang="${language}" data-key="${question.id}"${termsData(listIn(text, 'terms'))} data-search="${escapeXml(searchWords(question))}">
<p class="crumb"><a href="#${anchor('questions', language)}">${escapeXml(words.allQuestions)}</a></p>
<h1 tabindex="-1">${escapeXml(plain(text.title))}</h1>
<div class="say">${part('answer')}</div>
${trapHtml(proseOf(fillPart(sources, 'trap')), language)}
${question.hasCourse ? courseInvitationHtml(language) : ''}
${hasDiagram ? part('diagram') + tryIt : ''}
${headed('claims', claimsHtml(sources))}
${headed('break', part('break'))}
${headed('fix', fixHtml(sources))}
${hasDiagram ? '' : tryIt}
${headed('code', codeHtml(sources))}${exerciseHtml(question, language)}
${headed('next', followUps(question, sources))}
<details class="depth"><summary>${escapeXml(words.headings.depth)}</summary>${part('depth')}</details>
${headed('cost', part('cost'))}
${lessonHtml(sources)}
${references === '' ? '' : `<details class="sources"><summary>${escapeXml(words.headings.sources)}</summary><div lang="en">${blocksHtml(references, language)}</div></details>`}
${evidence(question, sources)}
<nav class="turn" aria-label="${escapeXml(words.allQuestions)}">${link(place.before, words.previous)}${link(place.after, words.next)}</nav>
</article>`;
}

/** The key terms of a card, for the quiz. */
function termsData(terms: readonly string[]): string {
  return ` data-terms=${jsonAttribute(terms)}`;
}

function searchWords(question: Question): string {
  return Object.values(question.texts)
    .flatMap((text) => [...listIn(text, 'search'), ...listIn(text, 'terms')])
    .join(', ');
}

function piecesHtml(pieces: readonly Piece[], sources: Sources): string {
  return pieces.map((piece) => pieceHtml(piece, sources)).join('\n');
}

function pieceHtml(piece: Piece, sources: Sources): string {
  const { language, question } = sources;
  const text = question.texts[language];
  switch (piece.kind) {
    case 'text':
      return blocksHtml(piece.markdown, language);
    case 'absent':
      return `<p class="absent">${escapeXml(piece.why)}</p>`;
    case 'story':
      return storyHtml(piece.narration, language, storyRunOf(question.story!, piece.side, text, language));
    case 'chart': {
      const { caption, ...rest } = chartWithSystems(labelled(piece.chart, labelsOf(text)), language);
      // The page omits the source line, but still says that a result is simulated.
      const isSimulated = /simulat/.test(piece.chart.source ?? '') && !/real processes/.test(piece.chart.source ?? '');
      const note = [caption, isSimulated ? wordsOf(language).simulated : undefined].filter(Boolean).join(' ');
      const chart = { ...rest, caption: note || undefined, source: '' };
      return chartHtml(`${language}-${question.id}-${piece.lab}-${piece.name}`.replace(/[^\w-]/g, '-'), chart);
    }
    case 'diagram': {
      const svg = drawDiagram(translatedDiagram(piece.diagram, labelsOf(text)));
      return `<figure class="picture drawing">${svg.replace(/<style>[\s\S]*?<\/style>/, '')}</figure>`;
    }
    case 'table':
      return tableHtml(tableWithSystems(labelled(piece.table, labelsOf(text)), language), piece.figures);
    case 'code':
      return codeBlockHtml(piece.code.text, piece.code.language);
  }
}

/** Draws a chart at both widths. The style sheet shows the narrow one on phones. */
function chartHtml(id: string, chart: ChartSpec): string {
  const drawn = (width: 'wide' | 'narrow'): string => atWidth(width, () => drawChart(`${id}-${width}`, chart));
  const caption = chart.caption === undefined ? '' : `<figcaption>${escapeXml(chart.caption)}</figcaption>`;
  return `<figure class="picture" tabindex="0">${responsiveChart(drawn('wide'), drawn('narrow'))}${caption}</figure>`;
}

/** The story of the fix is collapsed. */
function fixHtml(sources: Sources): string {
  const summary = `<summary>${escapeXml(wordsOf(sources.language).watchFix)}</summary>`;
  return fillPart(sources, 'fix')
    .map((piece) => {
      const html = pieceHtml(piece, sources);
      return piece.kind === 'story' ? `<details class="watch">${summary}${html}</details>` : html;
    })
    .join('\n');
}

/** Each quoted claim with its verdict. */
function claimsHtml(sources: Sources): string {
  const { language } = sources;
  return commonClaimsOf(sources)
    .map(({ quote, verdict, explanation, testedOn }) => {
      const system = testedOn === undefined ? '' : `<p class="system">${escapeXml(testedOn)}</p>`;
      return `<div class="saying ${tones[verdict]}" data-verdict="${verdict}">${blocksHtml(`> ${quote}`, language)}${blocksHtml(explanation, language)}${system}</div>`;
    })
    .join('\n');
}

function codeHtml(sources: Sources): string {
  const summary = `<summary>${escapeXml(wordsOf(sources.language).typescript)}</summary>`;
  const sides = codeSides(sources).map(({ side, title = '', pieces, java }) => {
    const tone = side === 'after' ? 'good' : side === 'before' ? 'bad' : '';
    const [shown, rest] = java.length === 0 ? [pieces, []] : [java, pieces];
    const collapsed = rest.length === 0 ? '' : `<details>${summary}${piecesHtml(rest, sources)}</details>`;
    return `<div class="side ${tone}"><h3>${escapeXml(title)}</h3>${piecesHtml(shown, sources)}${collapsed}</div>`;
  });
  return sides.length === 0 ? '' : `<div class="sides">${sides.join('\n')}</div>`;
}

function exerciseHtml(question: Question, language: Language): string {
  return exerciseLinksOf(question, language)
    .map(({ name, label }) => `<p class="practice">${exerciseLink(name, label, language)}</p>`)
    .join('');
}

/** `answer` is the prose, which must make sense without the code that `pieces` may add. */
type FollowUp = { readonly question: string; readonly answer: string; readonly pieces: readonly Piece[] };

/** The follow-up questions as Markdown, for the page, the quiz and the flash cards. */
export function followUpsOf(question: Question, sources: Sources): FollowUp[] {
  return splitAtHeadings(question.texts[sources.language].parts.get('next')?.lines ?? []).flatMap(
    ({ heading, lines }) => {
      const pieces = fillLines(lines, sources);
      return heading === undefined ? [] : [{ question: heading.text, answer: proseOf(pieces), pieces }];
    },
  );
}

function followUps(question: Question, sources: Sources): string {
  const { questions, language } = sources;
  return followUpsOf(question, sources)
    .map(
      (followUp, at) =>
        `<details class="ask" data-key="${question.id}.${at + 1}"${termsData(followUpTerms(followUp, questions, language))}><summary>${lineHtml(followUp.question, language)}</summary>${piecesHtml(followUp.pieces, sources)}</details>`,
    )
    .join('\n');
}

/** The link to the lesson of the lab that the question takes the most from. Its evidence lists the others. */
function lessonHtml({ question, language, runs }: Sources): string {
  const [run] = [...labsOf(question), ...runs.keys()]
    .filter((lab) => questionsOf(lab, [question]).length > 0)
    .sort((a, b) => relevance(question, b) - relevance(question, a))
    .flatMap((lab) => runs.get(lab) ?? []);
  if (run === undefined) return '';
  const { title } = translatedRun(lessonRun(run), language);
  const link = `<a href="#${reportAnchor(...lessonPlace(run, language))}">${escapeXml(title)}</a>`;
  return `<p class="lesson">${wordsOf(language).labeled(reportWords[language].lesson, link)}</p>`;
}

/** A collapsed list of the tested claims, with their labs, run counts and replay commands. */
function evidence(question: Question, sources: Sources): string {
  const { language, runs } = sources;
  const words = wordsOf(language);
  const found = labsOf(question).flatMap((lab) => runs.get(lab) ?? []);
  const rows = found.flatMap((run) => run.verdicts);
  if (rows.length === 0) return '';
  const count = rows.reduce((sum, row) => sum + row.runs, 0);
  const clients = new Set(rows.map(({ client }) => client.split(' ')[0]));
  const summary = words.evidenceSummary(formatNumber(rows.length), formatNumber(clients.size), formatNumber(count));
  return `<details class="evidence"><summary>${escapeXml(words.headings.evidence)}: ${escapeXml(summary)}</summary>
${piecesHtml(fillPart(sources, 'evidence'), sources)}
${found.map((run) => labEvidence(translatedRun(run, language), language)).join('\n')}
</details>`;
}

function labEvidence(run: LabRunData, language: Language): string {
  const words = wordsOf(language);
  const claims = run.claims.flatMap((claim) => {
    const rows = run.verdicts.filter((row) => row.claim === claim.id);
    return rows.length === 0 ? [] : [{ claim, rows }];
  });
  const representative = (rows: readonly VerdictRow[]): VerdictRow =>
    rows.find((row) => row.verdict === 'violated') ?? rows[0]!;
  const items = claims.map(({ claim, rows }) => {
    const clients = words.list([...new Set(rows.map(({ client }) => client))]);
    const where = `${testedOn(systemsOfClaim(run, claim.id), language)} ${words.labeled(words.clients, clients)}`;
    return `<dt>${escapeXml(words.labeled(words.verdicts[rows[0]!.claimVerdict], words.quoted(claimTextIn(claim, language))))}</dt>
<dd>${escapeXml(words.sentence(rows[0]!.scope, true))} <small>${escapeXml(where)}</small>${codeBlockHtml(representative(rows).replay, 'sh')}</dd>`;
  });
  const recording = isRecorded(run) ? run : standInOf(run);
  const when = recording && recordedOn(recording, language);
  const link = `<a href="#${reportAnchor(...lessonPlace(run, language))}">${run.lab}</a>`;
  return `<h3>${link}${when !== undefined ? ` <small>(${escapeXml(when)})</small>` : ''}</h3>
<dl>${items.join('\n')}</dl>`;
}
