import { vi } from 'vitest';
import { Processes } from '../../../check/service/rig/real/processes.ts';
import type { StageGrade } from '../grade/grader.ts';
import type { Search } from '../plans/stage-plans.ts';
import { type Attempt, withGrader } from './attempt.ts';

/** Grades the attempt's own stage, and counts the processes that this starts. */
export function gradeCountingStarts(attempt: Attempt, search?: Search): Promise<{ grade: StageGrade; starts: number }> {
  return withGrader(attempt, async (grader) => {
    const start = vi.spyOn(Processes.prototype, 'start');
    try {
      return { grade: await grader.grade(attempt.stage, search), starts: start.mock.calls.length };
    } finally {
      start.mockRestore();
    }
  });
}
