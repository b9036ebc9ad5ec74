/** The order consumer's environment: its topic, processing that may fail, other topics, and a table. */
import type { ConsumerDriver, PolledRecord } from '../../../kit/drivers/driver.ts';

export type Message = PolledRecord;

/** A database table that survives restarts. Inserting an existing row has no effect. */
export interface Parked {
  /** Whether any message with this key is parked. */
  has(key: string | null): Promise<boolean>;
  add(message: Message): Promise<void>;
  /** The first message of each key. */
  oldest(): Promise<readonly Message[]>;
  remove(message: Message): Promise<void>;
}

export interface Application {
  readonly consumer: ConsumerDriver;
  /** Rejects if processing fails. */
  readonly work: (message: Message) => Promise<void>;
  /** Resolves when the message is stored. */
  readonly send: (topic: string, message: Message) => Promise<void>;
  readonly parked: Parked;
  readonly log: (text: string, message: Message) => void;
  readonly wait: (ms: number) => Promise<void>;
  /** The time since the message was written to its topic. */
  readonly ageMs: (message: Message) => number;
}

export const POLL_MS = 100;
