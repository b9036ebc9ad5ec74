/**
 * The messages to and from a node host, one line of JSON each. Orders are sequential. Only `drop` may interrupt another
 * order, which then gets no response.
 */
export type HostOrder = { readonly number: number } & HostTask;

export type HostTask =
  /** Completes when clients can connect. */
  | {
      readonly task: 'start';
      /** With Kafka's names. */
      readonly properties: Readonly<Record<string, string>>;
      /** The disk is full while this file exists. */
      readonly fullDiskFile: string | null;
    }
  /** Blocks the process while the file exists. Used where SIGSTOP is not available. */
  | { readonly task: 'pause'; readonly file: string }
  /** A clean shutdown. */
  | { readonly task: 'stop' }
  /** Stops the broker immediately, as if its process had been killed. */
  | { readonly task: 'drop' };

/**
 * Reports that an order has completed. Number 0 means that the host is ready. A failed order makes the host exit and
 * log the reason.
 */
export interface HostAnswer {
  readonly done: number;
}
