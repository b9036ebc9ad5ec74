/** The result of `checkService`. `mqlab check --json` prints it as it is, so its fields are public. */

import type { ViolationKind, WarningKind } from './kinds.ts';
import type { AcceptEntry, Guarantee } from './options.ts';
import type { Obstacle, Symptom } from './symptom.ts';

/** One observed event. A step without `to` is something that happened to `from`. */
export interface StoryLine {
  readonly text: string;
  readonly from: string;
  readonly to?: string;
  /** A few words for the sequence diagram. */
  readonly label: string;
  readonly isFault: boolean;
  /** How often it happened, if more than once. `text` says so too. */
  readonly times?: number;
}

/** In how many of the `attempts` something showed. */
export interface Counts {
  readonly reproduced: number;
  readonly attempts: number;
}

export interface Violation {
  readonly kind: ViolationKind;
  /** One line about it, in the language of `story`. */
  readonly headline: string;
  /** The affected messages of the run that `story` describes. */
  readonly ids: readonly string[];
  /** The number of affected messages, if `ids` has only the first 100 of them. */
  readonly idCount?: number;
  /** Only a sum shows the violation. At least one of `ids` is affected, and the sum does not tell which. */
  readonly isAmbiguous?: boolean;
  /** `KIND@POINT`, such as `kill-after@REDIS_ADDR#1`, or `none`. */
  readonly fault: string;
  /** How many of the `attempts` to repeat it showed the violation again. */
  readonly reproduced: number;
  readonly attempts: number;
  /**
   * The same for the controls, which have no fault. One shows it only if the service stays broken after a restart, or if
   * the violation needs no fault. Absent if the check ended before a control.
   */
  readonly control?: Counts | undefined;
  /** For `lost`: the message has all of its entries, but one has a wrong value. */
  readonly hasWrongValue?: true;
  readonly replay: string;
  /** The number of messages in the smallest run that showed it. */
  readonly messages: number;
  readonly story: readonly StoryLine[];
  /** With several jobs: the one whose database has these messages. */
  readonly job?: number;
  /** The name of the effect that shows it, or null if it concerns none. */
  readonly effect: string | null;
  /** Every effect that has a violation of this kind. */
  readonly effects: readonly string[];
  /** For `lost` and `stuck`: the kinds of fault under which the check saw each effect's violation. */
  readonly seenUnder?: readonly { readonly effect: string | null; readonly faults: readonly string[] }[];
  /** The warning that it would be without `strict`, or if `faults` did not name its fault. */
  readonly warning?: Warning['kind'];
  /** Inferred from the story. */
  readonly cause: string;
  /** A stable name of the cause, such as `early-commit`. */
  readonly causeId: string;
  readonly fix: string;
  /** The service's output from the moment of the fault. */
  readonly log: readonly string[];
  /** The id of the question in the study guide that explains it. */
  readonly question: string;
}

export interface TriedFault {
  readonly fault: string;
  readonly kind: string;
  readonly description: string;
  readonly outcome: 'pass' | 'fail' | 'warning' | 'accepted' | 'untried';
  /** Why it was not tried, unless the search ended before it. */
  readonly reason?: string;
  /** A stable name of a common `reason`. */
  readonly reasonId?: Obstacle | undefined;
  readonly seconds: number;
}

/** A risk that `--expect` promises nothing about. */
export interface Warning {
  readonly kind: WarningKind;
  readonly text: string;
  readonly fix: string;
  /** For a fault: the token that runs it again. */
  readonly replay?: string;
  /** These three are set for `avoidable-duplicate`. `count` is the number of messages that were processed again. */
  readonly causeId?: string;
  readonly count?: number;
  /** Also for a finding that did not repeat. */
  readonly story?: readonly StoryLine[];
  /** The effects that have identical duplicates in the run without faults. */
  readonly effects?: readonly string[];
}

/** One row of the guarantee table. */
export interface EffectResult {
  readonly name: string;
  /** What one message does to it, such as `+1 row`. */
  readonly perMessage: string;
  readonly expected: Guarantee;
  /** For example `exactly once`, or `duplicated: +10 for order-15`. */
  readonly observed: string;
}

/** A table, column, key pattern, topic, HTTP route or dependency that the service writes, and that is not judged. */
export interface UnjudgedWrite {
  readonly name: string;
  /** `unaccounted` makes a pass `inconclusive`, until `ignore` names it. */
  readonly status: 'set-aside' | 'unaccounted';
  readonly reason: string;
  /** The reason comes from its name alone. An entry in `expect` with that name overrules it. */
  readonly isGuess: boolean;
}

/** The entries of one table, index or pattern of keys that existed before the check, and that changed during it. */
export interface ChangedEntries {
  /** The name of the dependency. */
  readonly store: string;
  readonly name: string;
  /** The word for an entry, such as `row` or `object`. */
  readonly unit: string;
  readonly changed: number;
  readonly deleted: number;
  /** The columns or fields that changed, where mqlab compares them. */
  readonly columns: readonly string[];
  /** The keys of up to three of the entries. */
  readonly examples: readonly string[];
  /** Further entries may have changed, which mqlab could not compare. */
  readonly isLowerBound: boolean;
  /** With `isLowerBound`: a sentence that says why, if mqlab has one. */
  readonly reason?: string;
  /** With several jobs: the one whose store it is. */
  readonly job?: number;
}

/** What the check did to the data that the stores had before it. */
export interface ExistingDataResult {
  /** The dependencies and files in which mqlab looked for changes. */
  readonly stores: readonly string[];
  readonly changes: readonly ChangedEntries[];
  /** One sentence for each store that mqlab could not guard. `changes` may be incomplete for those. */
  readonly unguarded: readonly string[];
}

/** An address to which an isolated service tried to connect. */
export interface BlockedAddress {
  /** `HOST:PORT`. */
  readonly address: string;
  /** Set if it is a mail server, a broker or an address that the check has replaced, which `allow` should not open. */
  readonly fix?: string;
  /** `ignore` says that the service does not need it. */
  readonly isIgnored: boolean;
}

/** What the service could reach. */
export interface NetworkResult {
  /** It ran in a network namespace with only the check's proxies and stubs, and the addresses in `allowed`. */
  readonly isIsolated: boolean;
  /** Why the system could not isolate it. */
  readonly reason?: string;
  /** The names of those to whose servers the proxies led. */
  readonly dependencies?: readonly string[];
  readonly allowed?: readonly string[];
  /** The Unix sockets of the machine's servers were blocked too. */
  readonly hidesSockets?: boolean;
  /** Up to 100. Absent if mqlab could not observe the attempts. */
  readonly blocked?: readonly BlockedAddress[];
}

/** What the service did when one message's call kept failing. */
export interface RetryPolicy {
  /** The dependency, `Produce` or `basic.publish`. Among several services, it starts with `SERVICE/`. */
  readonly target: string;
  readonly attempts: number;
  readonly seconds: number;
  /**
   * `retrying` means that the errors ended first. `rejected` is an error for the caller of a producer. `acknowledged`
   * means that the service acknowledged the message while the call was failing, but was not seen to drop it.
   */
  readonly outcome: 'retrying' | 'dropped' | 'dead-lettered' | 'exits' | 'rejected' | 'acknowledged';
}

/** A limit of the service or its client, and whether a fault went beyond it. */
export interface ServiceLimit {
  readonly name:
    | 'poll-interval'
    | 'batch'
    | 'session-timeout'
    | 'heartbeat'
    | 'prefetch'
    | 'fetch-size'
    | 'producer-buffer'
    | 'retries';
  /** For `retries`: see `RetryPolicy`. */
  readonly target?: string;
  readonly value: number;
  readonly unit: 'seconds' | 'messages' | 'bytes' | 'attempts';
  /** `default` is the client's, which the service may have changed. With the last three, `value` is what a fault gave. */
  readonly source: 'traffic' | 'default' | 'at-least' | 'at-most' | 'unknown';
  /** `avoided` means that a fault was large enough, and the service stayed within the limit. */
  readonly status: 'crossed' | 'avoided' | 'not-crossed';
  /** What to add to the check's command to cross it. Absent if it was crossed, or if no option can do that. */
  readonly options?: string;
  /** For `poll-interval`: the time per message from which a batch outlasts it, and the time that a backlog measured. */
  readonly budgetSeconds?: number;
  readonly messageSeconds?: number;
  /** The service was `seen` to head for it, which is a warning. If that rests on a default, it is `assumed`, and a gap. */
  readonly risk?: 'seen' | 'assumed';
}

/** A message that still lacked effects when the search ended. It may be lost, or only late. */
export interface OverdueMessage {
  readonly id: string;
  readonly effects: readonly string[];
}

/** What became of an entry of `accept`. */
export interface AcceptResult extends AcceptEntry {
  /** `gone` means that a complete check did not see it. A check that tried only some faults gives `not-seen`. */
  readonly status: 'occurred' | 'gone' | 'not-seen' | 'no-such-effect';
  /** For `lost` and `stuck`: the kinds of fault under which it occurred. */
  readonly seenUnder?: readonly string[];
}

export interface ServiceResult {
  /** `pass` only if every fault was tried or is listed in `outOfReach`. With `strict`, a warning alone is a `fail`. */
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  readonly violations: readonly Violation[];
  readonly warnings: readonly Warning[];
  /** One for each entry of `accept`. What they cover is in neither `violations` nor `warnings`. */
  readonly accepted?: readonly AcceptResult[];
  readonly profile: 'quick' | 'default';
  /** The language of the violations' headlines, causes, fixes and stories, if the check had the option `lang`. */
  readonly lang?: 'en' | 'zh' | undefined;
  /** The number of jobs, if there were several. */
  readonly jobs?: number;
  /** The check ran only the fault of a replay token. */
  readonly isReplay?: true;
  /** `I/N`, if the check was one shard. */
  readonly shard?: string;
  /** The faults of a default check that the profile or the shard left out. They are not in `runs` or `faults`. */
  readonly leftOut?: readonly string[];
  /** The kinds of fault that `faults` did not select. Absent if it selected all. */
  readonly excludedKinds?: readonly string[];
  /** The number of messages that the service committed to a dead-letter topic. */
  readonly deadLetters: number;
  /** How many of them mqlab had made invalid on purpose. */
  readonly badDeadLetters: number;
  readonly effects: readonly EffectResult[];
  /** Everything else that the service writes. */
  readonly unjudged: readonly UnjudgedWrite[];
  readonly retries: readonly RetryPolicy[];
  /** Absent if mqlab knew of no store with data. */
  readonly existingData?: ExistingDataResult | undefined;
  /** Absent if no service was started. */
  readonly network?: NetworkResult | undefined;
  /** `total` includes the faults that could not be tried. */
  readonly faults: { readonly tried: number; readonly total: number };
  /** The most that the service was put through. 0 means that it was not tried. */
  readonly limits: {
    /** The longest time without a break for which a dependency or the broker was down. */
    readonly outageSeconds: number;
    /** The same for the broker alone. Absent if it was never down. */
    readonly brokerOutageSeconds?: number;
    /** The longest time for which one instance ran. Work on a slower timer may not have been seen. */
    readonly uptimeSeconds?: number;
    readonly backlogMessages: number;
    /** The longest wait for messages in an outbox or a retry topic. */
    readonly lateSeconds: number;
    /** Absent without `soak`. */
    readonly soakSeconds?: number;
    /** How long one batch may take before the consumer loses its partitions. Absent without a consumer group. */
    readonly pollIntervalSeconds?: number;
  };
  readonly serviceLimits: readonly ServiceLimit[];
  readonly seconds: number;
  /** A short name for the command. */
  readonly service: string;
  /** The command line of each service, with passwords masked. */
  readonly commands: readonly string[];
  /** The settings that mqlab found by itself, one sentence each. */
  readonly discovered: readonly string[];
  readonly expect: Guarantee;
  readonly ordered: boolean;
  /** With `ordered`: the effects that show no order, such as sums. */
  readonly unordered?: readonly string[];
  /** With a sequence: its number of messages. `perMessage` is then the effect of all of them. */
  readonly sequenceLength?: number;
  /** On RabbitMQ: the server's name and version. */
  readonly broker?: string;
  /** The client that was seen, with its version if it sent one. */
  readonly client: string | null;
  /** Why the verdict is `inconclusive`. */
  readonly reason: string | null;
  /** Set if too few faults could be tried, or if the time limit or a signal is the `reason`. */
  readonly reasonId?: 'coverage' | 'time-limit' | 'interrupt';
  /** Set if the time limit ended the search. After a violation, the verdict is still `fail`. */
  readonly hasTimedOut?: true;
  /** With `hasTimedOut`: the last lines that the service had printed. */
  readonly output?: readonly string[];
  /** Set if Ctrl-C or another signal ended the search. */
  readonly isInterrupted?: true;
  /** About 100 at most. Absent if there is none, and in a pass. */
  readonly overdue?: readonly OverdueMessage[];
  readonly runs: readonly TriedFault[];
  /** The request behind each point in a dependency, where it is readable. */
  readonly points: Readonly<Record<string, string>>;
  /** What the check could not try, and why. */
  readonly outOfReach: readonly string[];
  /** Those of `outOfReach` that weaken the verdict, such as a wait that was cut short. */
  readonly gaps: readonly string[];
  /** Seconds spent waiting for instances to start, with a fault in progress, and on everything else. The mean of the jobs. */
  readonly time: {
    readonly startup: number;
    readonly faults: number;
    readonly other: number;
    /** Of these, the seconds in which mqlab's own RabbitMQ started or restarted. */
    readonly server?: number;
  };
  readonly starts: number;
  /** How often the service exited without a signal from mqlab. */
  readonly exits: number;
  /** The HTTP requests that did not count, because they repeated an `Idempotency-Key`. Absent if there were none. */
  readonly repeatedKeys?: number;
  /** Absent if every message was processed as the first ones were. */
  readonly otherOutcomes?: OtherOutcomes;
}

/** The messages that a business rule has decided differently, such as rejected orders. */
export interface OtherOutcomes {
  readonly messages: number;
  /** All valid messages of the check. A soak leaves out its rounds without another outcome. */
  readonly total: number;
  /** What tells each outcome from the usual one, such as `orders.status = rejected`. */
  readonly marks: readonly string[];
}

/** The options are invalid, or the service does not work without faults. `mqlab check` exits with 2. */
export class CheckSetupError extends Error {
  /** What the service did, for the common problems. */
  readonly symptom: Symptom | undefined;
  /** The lines of the service's output that the message quotes, if the problem is the service's. */
  readonly output: readonly string[] | undefined;
  /** If faults had been tried before the error: their result, which is never a pass. */
  declare readonly result?: ServiceResult;

  constructor(message: string, { symptom, output }: Partial<Pick<CheckSetupError, 'symptom' | 'output'>> = {}) {
    super(message);
    this.symptom = symptom;
    this.output = output;
    this.name = 'CheckSetupError';
  }
}

/** A store that the user has not named may have data. */
export class FoundStoreError extends CheckSetupError {}
