/** The types that a checked handler sees. */

export type RecordHeaders = Readonly<Record<string, string | Uint8Array | undefined>>;

/** The record that a checked handler receives. */
export interface HandledRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string;
  readonly headers: RecordHeaders;
}

/** Lets a handler add points at which a fault can be injected. Each group member has its own. */
export interface FaultPoints {
  /** `await step('name')` adds a point for a crash or a pause. The name appears in the trace. */
  readonly step: (name?: string) => Promise<void>;
  /**
   * Wraps a client, so that each call has a fault point before and after it, and can fail. Nested objects and returned
   * objects are wrapped too. Synchronous methods stay synchronous.
   */
  readonly instrument: <Store extends object>(store: Store) => Store;
  /** Registers cleanup for when this member's process ends, such as closing a connection that a crash would close. */
  readonly onExit: (cleanup: () => unknown) => void;
}

export type Handler = (record: HandledRecord, faultPoints: FaultPoints) => unknown;
