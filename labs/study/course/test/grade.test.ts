import { expect, test } from 'vitest';
import { feedbackOf } from '../feedback/feedback.ts';
import { withGrader } from './attempt.ts';

test('a log without fsync passes the stage with kills, and loses a record in a power failure', () =>
  withGrader({ stage: 2 }, async (grader) => {
    const killed = await grader.grade(2);
    expect(killed.failure).toBeNull();
    expect(killed.crashes).toBeGreaterThan(0);
    const { failure } = await grader.grade(3);
    expect(failure?.kind).toBe('lost');
    expect(feedbackOf(failure!, 'en').join('\n')).toContain('loses power');
  }));
