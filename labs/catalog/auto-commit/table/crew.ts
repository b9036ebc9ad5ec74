/** Who stands in the truth table's consumer processes, and how they are led. */
import type { ChildProcess } from 'node:child_process';
import type { Duty } from './consumer-main.ts';

/** One way under one strike: what it told, by offset. */
export interface Post {
  readonly duty: Duty;
  readonly polled: Set<number>;
  readonly effects: Set<number>;
  hasEnded: boolean;
  /** Effects when it was struck: some, and not all. */
  atStrike: number;
}

/** A consumer process and the posts that it holds. */
export interface Crew {
  readonly posts: readonly Post[];
  readonly child: ChildProcess;
  /** Work may begin. */
  go(): void;
  /** SIGTERM, or what stands for it. */
  end(): void;
  kill(): void;
}
