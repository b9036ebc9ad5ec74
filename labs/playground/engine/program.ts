/**
 * A program that runs in a worker of the page, over the simulator's ports: an entry module that exports `start`.
 *
 * Invariant: questions and answers are plain data. A program knows nothing of the page and of workers, so that a test starts it in this process as well.
 */
import type { Lab } from '../../kit/lab.ts';

export interface ProgramContext<Answer> {
  /** To the page. */
  readonly post: (answer: Answer) => void;
  readonly loadLab: (name: string) => Promise<Lab>;
}

/** Gets each message of the page in order. What it throws, or rejects with, is told to the page as an error. */
export type Receive<Question> = (question: Question) => void | Promise<void>;

export interface Program<Question, Answer> {
  readonly start: (context: ProgramContext<Answer>) => Receive<Question>;
}
