/**
 * A program runs in the page's worker on the simulator's ports. It is a module that exports `start`.
 *
 * Messages are plain data. A program does not depend on the page or on the worker API, so tests can start it in Node.
 */
import type { Lab } from '../../kit/lab.ts';

export interface ProgramContext<Answer> {
  /** Sends a message to the page. */
  readonly post: (answer: Answer) => void;
  readonly loadLab: (name: string) => Promise<Lab>;
}

/** Receives the page's messages in order. An exception or rejection is sent to the page as an error. */
export type Receive<Question> = (question: Question) => void | Promise<void>;

export interface Program<Question, Answer> {
  readonly start: (context: ProgramContext<Answer>) => Receive<Question>;
}
