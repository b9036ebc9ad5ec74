/** The control protocol of a test broker: JSON lines, with commands on stdin and replies on stdout. */
export type Order = { readonly number: number } & Task;

export type Task =
  /** Completes when clients can connect. */
  | {
      readonly task: 'start';
      /** Kafka broker settings. */
      readonly properties: Readonly<Record<string, string>>;
      /** The directory to delete when the parent process exits. */
      readonly scratch: string;
    }
  /** Shuts down cleanly. The parent ends the process after the reply. */
  | { readonly task: 'stop' }
  /** Replies immediately, then blocks the process until the next command. */
  | { readonly task: 'pause' }
  | { readonly task: 'resume' }
  /** Silently blocks all traffic, or only the outgoing connections to these ports. */
  | { readonly task: 'cut'; readonly ports: readonly number[] | 'all' }
  | { readonly task: 'heal' }
  /** Drops the next response to a client for this API, and closes its connection. */
  | { readonly task: 'drop-response'; readonly apiKey: number }
  /** Discards unsynced data and kills the process. There is no reply. */
  | { readonly task: 'power-off' };

export type Reply =
  | { readonly done: number }
  /** Reports that a response was dropped. */
  | { readonly dropped: number };

/** @deprecated Use Reply. */
export type Answer = Reply;
