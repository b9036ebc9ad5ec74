/** What the consumer of orders has at hand: the topic, work that may fail, other topics to put a message into, and a table of its own. */
import type { ConsumerDriver, PolledRecord } from '../../../kit/drivers/driver.ts';

export type Message = PolledRecord;

/** A table of the application's database. It outlives the process; writing a row that is there changes nothing. */
export interface Parked {
  /** Some message of this key waits here. */
  has(key: string | null): Promise<boolean>;
  add(message: Message): Promise<void>;
  /** The first message of each key. */
  oldest(): Promise<readonly Message[]>;
  remove(message: Message): Promise<void>;
}

export interface Application {
  readonly consumer: ConsumerDriver;
  /** Rejects when it fails. */
  readonly work: (message: Message) => Promise<void>;
  /** Resolves when the message is stored. */
  readonly send: (topic: string, message: Message) => Promise<void>;
  readonly parked: Parked;
  readonly log: (text: string, message: Message) => void;
  readonly wait: (ms: number) => Promise<void>;
  /** How long ago the message was put into its topic. */
  readonly ageMs: (message: Message) => number;
}

export const POLL_MS = 100;
