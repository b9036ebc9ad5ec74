/** The interface of a consumer pattern. `ways.ts` lists the patterns. */

export interface Seen {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface WayWorker {
  /** SIGTERM was received. */
  readonly isStopping: boolean;
  /** Reports that the application has received these records. */
  polled(records: readonly Seen[]): void;
  /** Processes the record. */
  work(record: Seen): Promise<void>;
}

export interface WaySettings {
  readonly bootstrap: string;
  readonly topic: string;
  readonly group: string;
  readonly intervalMs: number;
}

/** Runs until a graceful shutdown completes. `stopping` registers a callback for the request. */
export type Way = (settings: WaySettings, worker: WayWorker, stopping: Promise<void>) => Promise<void>;
