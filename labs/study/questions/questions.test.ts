/** Validates every question against the recorded runs. */

import { languages } from '@mqlab/reports/language/languages.ts';
import { ankiText } from '@mqlab/reports/study/anki.ts';
import { questionProblems, wordsMax } from '@mqlab/reports/study/check-question.ts';
import { commonClaimsOf } from '@mqlab/reports/study/common-claims.ts';
import { countWords } from '@mqlab/reports/study/count-words.ts';
import { referencesOf } from '@mqlab/reports/study/fill.ts';
import { lessonOf } from '@mqlab/reports/study/lesson-file.ts';
import { labsOf, loadQuestions } from '@mqlab/reports/study/load-questions.ts';
import { visibleWords } from '@mqlab/reports/study/question-markdown.ts';
import { loadReference } from '@mqlab/reports/study/reference.ts';
import { ownStory } from '@mqlab/reports/study/report-outlines.ts';
import { cardsOf, flashCards, studyFiles } from '@mqlab/reports/study-site.ts';
import { describe, expect, test } from 'vitest';
import { labNames } from '../../kit/catalog/directories.ts';
import { claim } from '../../kit/claims.ts';

const { written, gaps, recorded } = loadQuestions();
const runs = new Map(recorded.map((run) => [run.lab, run]));
if (gaps.length > 0) console.log(`questions without a text yet:\n${gaps.join('\n')}`);

test.each(written.map((question) => [question.name, question] as const))(
  'the text of study question %s passes validation, and every lab that it cites has a recorded run',
  (_, question) => {
    expect(questionProblems(question, runs, written)).toEqual([]);
    // If this fails for a new text, run `npm run record`.
    expect(labsOf(question).filter((lab) => !runs.has(lab))).toEqual([]);
  },
);

test.each(languages)('%s: the visible text of all study questions stays within the total word limit', (language) => {
  const words = written.map((question) => visibleWords(question, { language, question, runs, questions: written }));
  expect(words.reduce((sum, each) => sum + each, 0)).toBeLessThanOrEqual(wordsMax.allPages);
});

test.each(recorded.map((run) => [run.lab, run] as const))(
  'the recorded run of the %s lab quotes the current text of each claim, with a Chinese translation',
  (_, run) => {
    expect(run.claims).toEqual(run.claims.map(({ id }) => claim(id)));
    expect(run.claims.filter(({ zh }) => zh === undefined)).toEqual([]);
  },
);

test.each(written.map((question) => [question.name, question] as const))(
  '%s: the verdict in each claim’s heading matches the verdict of the recorded lab run',
  (_, question) => {
    const headings = [...question.texts.en.source.matchAll(/^### [\w-]+\/C\d+ ([\w ]+)$/gm)];
    const shown = commonClaimsOf({ language: 'en', question, runs, questions: written });
    expect(shown.map(({ verdict }) => verdict)).toEqual(headings.map(([, verdict]) => verdict));
  },
);

/** The projects' own sites and repositories. */
const PRIMARY_SOURCE =
  /^- \[[^\]]+\]\(https:\/\/(?:(?:kafka|rocketmq|activemq|pulsar)\.apache\.org|www\.rabbitmq\.com|www\.postgresql\.org|(?:docs\.)?aws\.amazon\.com|www\.elastic\.co|docs\.spring\.io|(?:debezium|redis)\.io|github\.com\/(?:alibaba|apache|confluentinc|grpc|nodejs|openjdk|rabbitmq|spring-projects))\/[^\s)]+\)/;

/** Standards, and the manuals of mail and SMS providers. */
const MAIL_SOURCE = /^- \[[^\]]+\]\(https:\/\/(?:www\.rfc-editor\.org|resend\.com\/docs|help\.aliyun\.com)\/[^\s)]+\)/;

test.each(written)('$name links at least two primary sources', (question) => {
  const lines = referencesOf(question).split('\n');
  expect(lines.length).toBeGreaterThanOrEqual(2);
  expect(lines.filter((line) => !PRIMARY_SOURCE.test(line) && !MAIL_SOURCE.test(line))).toEqual([]);
});

test.each(written)(
  '$name links the Kafka 4.3 documentation, except for upgrades and the ZooKeeper migration',
  (question) => {
    const links = referencesOf(question).match(/kafka\.apache\.org\/[^)]*/g) ?? [];
    expect(links.filter((link) => !/^[^/]+\/43\/|\/upgrade\/$|#kraft_zk_migration$/.test(link))).toEqual([]);
  },
);

test.each(written)('$name cites a source for each statement about a version after 4.3', (question) => {
  const sources = referencesOf(question);
  for (const { source } of Object.values(question.texts))
    for (const version of source.match(/(?<=since (?:\w+ )?)4\.[4-9]|4\.[4-9](?= 起)/gi) ?? [])
      expect(sources).toContain(` ${version}`);
});

test('every failing client passed with explicit settings, as the question on client defaults says', () => {
  const { changed, fixed } = runs.get('client-defaults')!.figures;
  expect(fixed!.value).toBe(changed!.value);
});

test('the story and the chart that a lesson names exist in the recorded run', () => {
  expect(recorded.map(({ lab }) => lab).sort()).toEqual(labNames());
  for (const run of recorded) {
    const { story, chart } = lessonOf(run.lab)!.en.shows;
    const stories = written.filter((question) => question.story?.lab === run.lab).map(({ id }) => id);
    if (story !== undefined && ownStory(run.lab) === undefined)
      expect([...stories, ...Object.keys(run.witnesses)], run.lab).toContain(story);
    if (chart !== undefined) expect(Object.keys({ ...run.charts, ...run.tables }), run.lab).toContain(chart);
  }
});

describe('the reference pages', () => {
  const reference = loadReference();

  test('the map of failure points lists the same anomalies and linked questions in English and Chinese', () => {
    const [first, ...others] = languages.map((language) => reference.maps[language].dangers);
    const shape = (dangers: typeof first): string[] =>
      dangers!.map(({ anomaly, question }) => `${anomaly} ${question}`);
    for (const other of others) expect(shape(other)).toEqual(shape(first));
  });

  test('the study paths name existing questions, and the longest has each once', () => {
    const ids = written.map(({ id }) => id);
    const paths = reference.paths.map(({ steps }) => steps.flatMap(({ questions }) => questions));
    expect(paths).toHaveLength(4);
    for (const path of paths) expect(ids).toEqual(expect.arrayContaining(path));
    expect(paths.at(-1)!.toSorted()).toEqual(ids.toSorted());
  });

  test('every study path has an exercise, and the longest has each once', () => {
    const names = written.flatMap(({ exercises = [] }) => exercises);
    const paths = reference.paths.map(({ steps }) => steps.flatMap(({ exercises = [] }) => exercises));
    for (const path of paths) {
      expect(path).not.toEqual([]);
      expect(names).toEqual(expect.arrayContaining(path));
    }
    expect(paths.at(-1)!.toSorted()).toEqual(names.toSorted());
  });

  test('the glossary has over 20 terms, each with a name and a meaning in English and Chinese', () => {
    expect(reference.terms.length).toBeGreaterThan(20);
    for (const { name, meaning } of reference.terms)
      for (const language of languages) {
        expect(name[language]).toMatch(/\S/);
        expect(meaning[language]).toMatch(/\S/);
      }
  });

  test.each(languages)(
    '%s: every link to a question in the generated Markdown study guide points to a generated file',
    (language) => {
      const files = studyFiles(written, reference, runs, language);
      const links = [...files.values()].flatMap((text) =>
        [...text.matchAll(/\]\((\d\d-[\w-]+\.md)\)/g)].map((match) => match[1]!),
      );
      expect(links.length).toBeGreaterThanOrEqual(written.length);
      for (const link of links) expect([...files.keys()]).toContain(link);
    },
  );
});

test.each(languages)(
  '%s: the Anki export has the required headers, four correctly quoted fields per note, and unique ids',
  (language) => {
    const lines = cardsOf(written, runs, language).trimEnd().split('\n');
    const header = new Map(
      lines.filter((line) => line.startsWith('#')).map((line) => line.slice(1).split(':', 2) as [string, string]),
    );
    expect(header.get('separator')).toBe('tab');
    expect(header.get('html')).toBe('true');
    expect(header.get('guid column')).toBe('1');
    const notes = lines.filter((line) => !line.startsWith('#')).map((line) => line.split('\t'));
    expect(notes.length).toBeGreaterThanOrEqual(written.length * 6);
    for (const note of notes) {
      expect(note).toHaveLength(4);
      // A field that contains quotes is quoted, and its quotes are escaped.
      for (const field of note) if (field.includes('"')) expect(field).toMatch(/^"(?:[^"]|"")*"$/);
    }
    expect(new Set(notes.map(([id]) => id)).size).toBe(notes.length);
  },
);

/** The start of a question that continues an earlier one, such as "And RabbitMQ?". */
const CONTINUATION =
  /^(?:(?:And|But|So|Then|What about|How about|It|That|This|They)\b|那|还有|然后|它|这[个样些]|.{0,12}呢？$)/;
/** A reference to something that only the page shows. */
const PAGE_REFERENCE =
  /\b(?:the (?:table|chart|story|code) (?:above|below)|see (?:above|below))\b|[上下][图表]|见[上下]文/i;
const FRONT_WORDS_MIN = 3;

function standsAlone(front: string): boolean {
  return !CONTINUATION.test(front) && countWords(front) >= FRONT_WORDS_MIN;
}

test.each(languages)(
  '%s: flash card questions are unique, and no card continues an earlier question or refers to a chart on the page',
  (language) => {
    const cards = flashCards(written, runs, language);
    expect(cards.filter(({ front }) => !standsAlone(front)).map(({ front }) => front)).toEqual([]);
    expect(new Set(cards.map(({ front }) => front)).size).toBe(cards.length);
    for (const { id, tag, context, back } of cards) {
      expect(back, id).not.toMatch(PAGE_REFERENCE);
      expect(back, id).not.toMatch(/\{\{|<a |…/);
      if (id !== tag) expect(context).toContain(cards.find((main) => main.id === tag)!.front);
    }
  },
);

test.each(['And RabbitMQ?', 'What about the consumer side?', 'Why?', '那 RabbitMQ 怎么做？', 'RabbitMQ 呢？'])(
  'the flash card check rejects “%s” because it depends on an earlier question',
  (front) => expect(standsAlone(front)).toBe(false),
);

test('a card with quotes, tabs and newlines stays one Anki note', () => {
  const text = ankiText([{ id: 'a', front: 'say "hello"', back: '<p class="x">one\n\ttwo</p>', tag: 'b' }], 'en');
  expect(text.split('\n').at(-2)).toBe('mqlab-en-a\tsay &quot;hello&quot;\t"<p class=""x"">one two</p>"\tmqlab b');
});
