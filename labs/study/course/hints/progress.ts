/** Remembers the hint for a learner's last failure, and decides which hints to show next. */

import { isDeepStrictEqual } from 'node:util';
import { loadStageText } from '@mqlab/reports/study/course.ts';
import type { Lang } from '../../exercises/text.ts';
import type { Failure } from '../grade/run.ts';
import { SINCE } from '../host/stages.ts';
import { type Course, openCourse, STAGES, saveCourse } from '../workspace.ts';
import { hintFor } from './choice.ts';

interface NextHints {
  /** The one that fits the last failure, then those already shown, then the others. */
  readonly texts: readonly string[];
  /** How many of them to show now. */
  readonly count: number;
  readonly hasMatch: boolean;
  /** The course once they have been shown. */
  readonly after: Course;
}

/** A pass clears only a failure of the same stage. */
export function noteResult(directory: string, stage: number, found: Failure | null): void {
  const course = openCourse(directory);
  if (found === null && course.failure?.stage !== stage) return;
  // Group commit changes what stage 3 grades, so a mistake in it fails there first.
  const subject = stage === SINCE.fsync && course.stage >= SINCE.groupCommit ? SINCE.groupCommit : stage;
  const failure = found === null ? undefined : { stage, hint: hintFor(subject, found) };
  try {
    if (!isDeepStrictEqual(failure, course.failure)) saveCourse({ ...course, failure });
  } catch (error) {
    // A read-only directory still gets its grade.
    if (!['EACCES', 'EPERM', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

export function nextHints(course: Course, stage: number, lang: Lang): NextHints {
  const stages = STAGES.map((each) => loadStageText(each, lang));
  const texts = new Map(stages.flatMap(({ hints, hintNames }) => hintNames.map((name, at) => [name, hints[at]!])));
  const [own, current] = [stages[stage - 1]!.hintNames, stages[course.stage - 1]!.hintNames];
  const { failure, shown: before = current.slice(0, course.hints) } = course;
  const match = failure?.stage === stage && texts.has(failure.hint) ? [failure.hint] : [];
  const names = [...new Set([...match, ...before.filter((name) => own.includes(name)), ...own])];
  const count = names.findIndex((name) => !before.includes(name)) + 1 || names.length;
  const shown = [...new Set([...before, ...names.slice(0, count)])];
  return {
    texts: names.map((name) => texts.get(name)!),
    count,
    hasMatch: match.length > 0,
    after: { ...course, shown, hints: current.filter((name) => shown.includes(name)).length },
  };
}
