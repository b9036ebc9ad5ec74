/** The interface to the consumer processes of the truth table. */
import type { ChildProcess } from 'node:child_process';
import type { Duty } from './consumer-main.ts';

/** What one pattern reported under one fault, by offset. */
export interface Post {
  readonly duty: Duty;
  readonly polled: Set<number>;
  readonly effects: Set<number>;
  hasEnded: boolean;
  /** The number of effects at the time of the fault. It must be some but not all. */
  atStrike: number;
}

/** A consumer process and its patterns. */
export interface Crew {
  readonly posts: readonly Post[];
  readonly child: ChildProcess;
  /** Starts processing. */
  go(): void;
  /** Sends SIGTERM or its equivalent. */
  end(): void;
  kill(): void;
}
