/** What a history records besides the traffic: the scenario, the service's habits, and how long mqlab waited. */
import type { SentCommit } from '../broker-terms.ts';
import type { Acceptance } from './accepted.ts';

export interface ScenarioEvent {
  readonly type: 'scenario';
  /** `kinds` has two names for a pair. */
  readonly fault: { readonly name: string; readonly kinds: readonly string[]; readonly isAtProduce: boolean };
  /** The message at which the fault was injected. */
  readonly target?: string | undefined;
  /** The user asked for this fault, or allows no warnings. */
  readonly isStrict: boolean;
  readonly promises: Promises;
  readonly habits: Habits;
  readonly setup: {
    readonly services: number;
    readonly hasEffectsCommand: boolean;
    /** By effect: the name of its kind of store. */
    readonly stores?: Readonly<Record<string, string | undefined>> | undefined;
    /** The HTTP routes that it writes to, whether or not they are judged. */
    readonly routes?: readonly string[];
    /** The effects that a second copy of a message left unchanged in an earlier run, and that no run has duplicated. */
    readonly deduplicated?: readonly string[];
    /** The effects that may only record attempts. */
    readonly bookkeeping: readonly string[];
    /** The messages are the user's records, so one may have more effects than another. */
    readonly hasVariedInput?: boolean;
  };
  /** How often the messages that were duplicated in an earlier run had taken effect when this one began. */
  readonly duplicatedBefore?: Readonly<Record<string, number>>;
}

export interface Promises {
  /** What these cover is not a violation. */
  readonly accepted?: readonly Acceptance[];
  readonly ordered?: boolean | undefined;
  readonly minConcurrency?: number | undefined;
  /** No fault was injected, so even `at-most-once` allows no loss. */
  readonly isBaseline?: boolean;
  /** Each id stands for a sequence of messages. */
  readonly isSequence?: boolean | undefined;
}

/** What the run without faults, and the service's requests, showed about it. */
export interface Habits {
  /** Default: Kafka. */
  readonly broker?: string;
  /** Messages come from `--send`. */
  readonly isProducer: boolean;
  readonly commitsOnTimer: boolean;
  readonly commitsOffsetsInTransaction: boolean;
  /** Its commits reach the last record of a partition, and never pass it. */
  readonly commitsOneShort: boolean;
  /** It has committed nothing, not even at a clean stop, and then read its messages again. */
  readonly neverCommits?: boolean;
  readonly strayCommits?: StrayCommits;
  /** It asks the broker for committed records only. */
  readonly readsCommitted?: boolean;
  /** Messages like these had all of their effects when they came one at a time. */
  readonly hasReference?: boolean;
  readonly hasDatabase: boolean;
  /** It has a database whose requests mqlab does not see, such as SQLite. */
  readonly hasHiddenStore?: boolean;
  /** It reads a database for messages to publish. */
  readonly hasRelay: boolean;
  /** Its work passes through a proxy, so a message without a request was never started. */
  readonly isVisible: boolean;
  readonly isSequence: boolean;
  readonly producer: { readonly acks: number; readonly isIdempotent: boolean } | null;
  /** The topics that it writes without faults. */
  readonly outputTopics: readonly string[];
  readonly readTopics: readonly string[];
}

/** An input partition for which the group that reads it has no offset, although the service has sent commits. */
export interface StrayCommits {
  readonly source: string;
  readonly lane: string;
  readonly group: string;
  /** Its first message. */
  readonly firstId: string;
  /** Where the commits went, with the broker's latest error for each, and how many offsets they had in all. */
  readonly sent: readonly SentCommit[];
  readonly count: number;
}

/** A write that a dependency has committed. */
export interface Write {
  readonly channel: string;
  /** The statement without its values. */
  readonly shape: string;
  readonly targets: readonly string[];
  readonly isDelete: boolean;
  /** See `Request`. */
  readonly isLease?: true;
  readonly atMs: number;
}

/** How the service handled a message without faults. */
export interface Routine {
  readonly shapes: readonly string[];
  readonly writeCount: number;
  /** It writes one table or key twice, as when it claims a row and later marks it as done. */
  readonly isTwoPhase: boolean;
  /** It does its work after it has committed or acknowledged the message. */
  readonly isDeferred: boolean;
  /** The steps that their service does only before its own commit. Absent in a history of an earlier release. */
  readonly inline?: readonly string[];
  /** Its last step is to send the message to Kafka or over HTTP. */
  readonly endsInOutput: boolean;
  /** The write by which it lets go of a message, such as marking an outbox row as sent. */
  readonly closing: string | null;
}

/** The service at the time of a read. */
export interface ServiceState {
  /** Messages come from `--send`. */
  readonly isProducer: boolean;
  readonly isSequence: boolean;
  readonly hasFetched: boolean;
  readonly hasCommitted: boolean;
  readonly routine: Routine;
  /** The dependencies that it reads while it has no message. */
  readonly polled: readonly string[];
  /** It has made a write that may record what it has sent. */
  readonly tracksOutput: boolean;
  /** When an instance last became ready. With two instances, one may have no partition. */
  readonly readyAtMs: number;
  /** When the latest fault ended. Absent in a history of an earlier release. */
  readonly healedAtMs?: number;
}

/** A wait for the service to finish a batch. */
export interface BatchWait {
  readonly kind: 'batch';
  readonly ids: readonly string[];
  /** They were given after the fault had ended. */
  readonly isProbe: boolean;
  /** Null in the baseline, where every message needs an effect whatever the guarantee. */
  readonly fault: { readonly hasFired: boolean; readonly isPending: boolean } | null;
  /** No request concerned a message shortly before the read or during it. */
  readonly isStill: boolean;
  /** Every message has been delivered. */
  readonly isCaughtUp: boolean;
  readonly isAllCommitted: boolean;
  /** Some message of the check has had an effect. */
  readonly hasWorked: boolean;
  /** When the newest instance was started, if the service is not up. */
  readonly startingAtMs: number | null;
  /** When the effects or the commits last changed, and the instances that were started since. */
  readonly progressAtMs: number;
  readonly starts: number;
  readonly effectAtMs: number;
  readonly deliveryAtMs: number;
  readonly activeAtMs: number;
  readonly timer?: TimerWait | undefined;
  readonly limits: Limits;
}

/** A timer of the service that has been running since its last progress, such as its session timeout. */
export interface TimerWait {
  readonly isRunning: boolean;
  /** By then, the service has had time to react to its end. */
  readonly untilMs: number;
  /** The longest time without progress that mqlab waits for it. */
  readonly waitMs: number;
}

export interface Limits {
  /** The silence after which a missing effect is lost. */
  readonly graceMs: number;
  /** The time without progress after which the service is stuck: as a rule, with a held message, and while it starts. */
  readonly stuckMs: number;
  readonly lateMs: number;
  readonly startMs: number;
  readonly startsMax: number;
  /** The time for the work after a delivery, and for the commit after that. */
  readonly workMs: number;
  readonly commitMs: number;
  /** A message that may be held is awaited, left to a later wait, or treated like any other. */
  readonly held: 'await' | 'leave' | 'ignore';
  /** The service acknowledges each message by itself, so one that stays unacknowledged holds a prefetch slot. */
  readonly awaitsAcknowledgements?: boolean;
  /**
   * A service that processes later messages gets `lateMs` for the others. Absent in a history of an earlier release.
   */
  readonly awaitsOvertaken?: boolean;
  /** The totals already lack an earlier message, so they say nothing about this batch. */
  readonly ignoresTotals: boolean;
}

/** A wait without faults, for messages that were missing when their run ended, or (`again`) that had looked lost. */
export interface LateWait {
  readonly kind: 'final' | 'again';
  readonly ids: readonly string[];
  readonly beganAtMs: number;
  readonly limits: Pick<Limits, 'graceMs' | 'lateMs'>;
}

/** What mqlab was waiting for when it read the effects. */
export type Wait =
  | BatchWait
  | LateWait
  /** Messages that were written before the first start, or that had looked lost. */
  | { readonly kind: 'start' | 'again'; readonly ids: readonly string[] }
  /** The latest of a series of probes. Each replaced one that had failed. */
  | { readonly kind: 'probes'; readonly ids: readonly string[]; readonly beganAtMs: number; readonly stuckMs: number };
