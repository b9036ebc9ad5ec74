/** A way to consume: what each gets, and how it tells what it does. `ways.ts` lists them. */

export interface Seen {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface WayWorker {
  /** SIGTERM came. */
  readonly isStopping: boolean;
  /** These are the application's now. */
  polled(records: readonly Seen[]): void;
  /** Resolves when the record's effect is made. */
  work(record: Seen): Promise<void>;
}

export interface WaySettings {
  readonly bootstrap: string;
  readonly topic: string;
  readonly group: string;
  readonly intervalMs: number;
}

/** Runs until it has ended in order; `stopping` calls back when it is told to. */
export type Way = (settings: WaySettings, worker: WayWorker, stopping: Promise<void>) => Promise<void>;
