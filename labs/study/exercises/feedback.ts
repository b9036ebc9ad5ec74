/** Words a grade for the terminal. */

import { numbered, paragraph, terminalWidth } from '@mqlab/core/cli/kit/layout.ts';
import { lanesOf } from '../../check/service/report/lanes.ts';
import type { Exercise } from './catalog.ts';
import { diagramLines } from './diagram.ts';
import type { Grade } from './grade.ts';
import { RABBITMQ_WORDS } from './rabbitmq-words.ts';
import { type Lang, textOf } from './text.ts';
import { type Words, wordsOf } from './words.ts';

/** Returns blocks of lines. */
export function feedbackOf(grade: Grade, exercise: Exercise, lang: Lang): string[] {
  const text = textOf(exercise, lang);
  const words = wordsOf(exercise, lang);
  switch (grade.verdict) {
    case 'pass':
      return [
        ...(grade.untested === undefined
          ? [paragraph(words.passed(grade.faults), 'PASS  ')]
          : [
              paragraph(RABBITMQ_WORDS[lang].passedInPart(grade.faults), 'PASS  '),
              paragraph(RABBITMQ_WORDS[lang].noRestart, 'NOT TESTED  '),
            ]),
        ...text.untested.map((each) => paragraph(each)),
        `${words.interview}\n${numbered(text.interview)}`,
      ];
    case 'error':
      return [paragraph(words.broken, 'ERROR  '), reasonOf(grade.reason)];
    case 'inconclusive':
      return [paragraph(words.inconclusive, 'INCONCLUSIVE  '), reasonOf(grade.reason)];
    case 'fail': {
      const [headline, ...details] = failureOf(grade, words, lang);
      return [paragraph(headline!, 'FAIL  '), ...details];
    }
  }
}

function failureOf(grade: Grade & { verdict: 'fail' }, words: Words, lang: Lang): string[] {
  switch (grade.kind) {
    case 'no-commit':
      return [words.noCommit];
    case 'dead-letters':
      return [words.deadLetters(grade.actual, grade.expected)];
    case 'timeout':
      return [words.timeout(grade.actual, grade.expected)];
    case 'late':
      return [words.late(grade.expected)];
    default: {
      const log = grade.log.length === 0 ? [] : [[words.output, ...grade.log.map((line) => `  | ${line}`)].join('\n')];
      const diagram = diagramLines(lanesOf(grade.steps, lang), grade.steps, terminalWidth()).join('\n');
      const headline = 'headline' in grade ? grade.headline : words.violations[grade.kind];
      return [headline, numbered(grade.story), ...(diagram === '' ? [] : [diagram]), ...log];
    }
  }
}

/** The first line is prose. The others are the service's output. */
function reasonOf(reason: string): string {
  const [first, ...rest] = reason.split('\n');
  return [paragraph(first!), ...rest].join('\n');
}
