/** The protocol between a supervised broker and its parent: JSON lines, with commands on stdin and replies on stdout. */
import type { FaultInterest, Outcome, SeenRequest } from '../faults/fault-source.ts';

export type Order = { readonly number: number } & Task;

export type Task =
  /** Completes when clients can connect. */
  | {
      readonly task: 'start';
      /** Kafka broker settings. */
      readonly properties: Readonly<Record<string, string>>;
      /** The directory to delete when the parent process exits. */
      readonly scratch: string | null;
      readonly interest: FaultInterest;
    }
  /** Shuts down cleanly. The parent ends the process after the reply. */
  | { readonly task: 'stop' }
  /** Replies immediately, then blocks the process until `resume`, `stop` or `power-off`. */
  | { readonly task: 'pause' }
  | { readonly task: 'resume' }
  /** Silently blocks all traffic, or only the outgoing connections to these ports. */
  | { readonly task: 'cut'; readonly ports: readonly number[] | 'all' }
  | { readonly task: 'heal' }
  /** Replaces the broker's copy of the rules. */
  | { readonly task: 'interest'; readonly interest: FaultInterest }
  /** The response to `decide`. */
  | { readonly task: 'outcome'; readonly decision: number; readonly outcome: Outcome }
  /** Discards unsynced data and kills the process. There is no reply. */
  | { readonly task: 'power-off' };

export type Reply =
  | { readonly done: number }
  /** The `host:port` of a broker that has started. */
  | { readonly address: string }
  /** A request that matches no rule, for the log. */
  | { readonly record: SeenRequest }
  /** A request that matches a rule. `decide` identifies the decision. */
  | { readonly decide: number; readonly request: SeenRequest }
  /** The connection of a request that awaits this decision has closed. */
  | { readonly closed: number };
