/**
 * A program runs in the page's worker on the simulator's ports. It is a module that exports `start`.
 *
 * Messages are plain data. A program does not depend on the page or on the worker API, so tests can start it in Node.
 */
import type { Lab } from '../../../kit/lab.ts';

export interface ProgramContext<Response> {
  /** Sends a message to the page. */
  readonly post: (response: Response) => void;
  readonly loadLab: (name: string) => Promise<Lab>;
}

/** Receives the page's messages in order. An exception or rejection is sent to the page as an error. */
export type Receive<Request> = (request: Request) => void | Promise<void>;

export interface Program<Request, Response> {
  readonly start: (context: ProgramContext<Response>) => Receive<Request>;
}
