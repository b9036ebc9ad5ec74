/**
 * The interface of a fault. Each kind is one file, and `list.ts` names them.
 *
 * A scenario is a kind and a point. The point names a request by its place in the handling of one message:
 *
 *     REDIS_ADDR#2     the second request to that dependency that contains the message's id
 *     DATABASE#1+2     the second request without an id after the first one with it (COMMIT)
 *     DATABASE#0+3     the third request after the delivery, if the requests do not show every id
 *     DATABASE#write   the next write to that dependency, in place of a point that is missing or does not come again
 *     OffsetCommit#1   the first request of that Kafka API or AMQP method that covers the message
 *     timed:0.4        after 40 % of the time that a batch takes
 *     traffic          a word without `#` or `:` names a workload that the fault gives itself
 *
 * Points do not depend on ids, offsets or the process, so a replay token can carry them. `../run/write-order.ts` keeps
 * a poll from taking the point of a write.
 *
 * Invariant: a fault does only what can happen in production, heals before it ends, and bounds every wait. A correct
 * service passes whether or not a wait ends early.
 */

import type { Dose, Owing } from '../judge/coverage.ts';
import type { Suspicion } from '../judge/suspicions.ts';
import type { Wording } from '../phrases/sentence.ts';
import type { Action } from '../rig/action.ts';
import type { Capability } from '../rig/broker-facts.ts';
import type { Call } from '../rig/conversation.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import type { Concern, Settings } from '../rig/setup.ts';
import type { Selector } from './conditions/calls.ts';
import type { Condition, Heal, Stage } from './conditions/condition.ts';
import type { ObservedPoint, Search } from './profile.ts';
import type { Plan } from './random/plan.ts';

export interface Scenario extends Owing {
  readonly point: string;
  /** Its point is a write to a dependency, so another write can stand in for it. */
  readonly isAtWrite?: boolean;
  /** Only the last message of a batch has this point, such as the COMMIT of a batch. */
  readonly isAtEnd?: boolean;
  /** Selects between the forms of a kind. */
  readonly variant?: string;
  /** The service that suffers it, if there are several. */
  readonly service?: string;
  /** In a replay token: the search tried no crashes, so it stopped spare instances with SIGTERM. */
  readonly isGraceful?: boolean;
  /** In a replay: the check had to wait for work on a slow timer before it knew the effects. */
  readonly hasLateWork?: boolean;
  /** An instance is killed when it has acknowledged a message before its call on this channel. `*` is any. */
  readonly watches?: string | undefined;
  /** For a rule's kill that owes nothing to the scenario in whose run it came: that scenario. No token has it. */
  readonly during?: Scenario;
  /** For a proposal: even `--all` tries it only if its proposer has passed. */
  readonly needsPass?: true;
  /** For a proposal that builds on other kinds: it waits until only the last phase is left. */
  readonly isLate?: true;
  /** For overlapping faults. */
  readonly plan?: Plan;
}

/** The search tries the phases in this order. */
export const PHASES = ['no restart', 'restart', 'waiting', 'last'] as const;
export type Phase = (typeof PHASES)[number];

export interface Spot extends Pick<Scenario, 'point' | 'isAtEnd' | 'variant'> {
  /** Default: the fault's phase. */
  readonly phase?: Phase;
}

/** The points of one service, by what they are. */
export interface Points {
  /** Requests to dependencies, and those that publish. */
  readonly work: readonly ObservedPoint[];
  readonly calls: readonly ObservedPoint[];
  readonly produces: readonly ObservedPoint[];
  /** Those on a timer have the phase `waiting`. */
  readonly commits: readonly Spot[];
  /** The moment after a caller's acknowledgement, if the service has callers. */
  readonly acknowledged: readonly Spot[];
  /** One point in the middle of a batch. */
  readonly midBatch: readonly Spot[];
  /** Points in time, if no request of the handler is visible. */
  timed(shares: readonly number[]): Spot[];
  readonly isConsumer: boolean;
  /** Several instances would share its messages, in a consumer group or on one queue. */
  readonly hasGroup: boolean;
  readonly commitsOnTimer: boolean;
  /** Workloads are listed only for the first service. */
  readonly isFirst: boolean;
  readonly search: Search;
}

/** One run of a scenario. */
export interface Scene extends Search {
  readonly fault: Scenario;
  readonly size: number;
  /** The messages that the run waits for. */
  readonly batch: readonly Message[];
  /** Gives messages, and adds them to `batch`. */
  give(messages: readonly Message[], isConcurrent?: boolean): void;
  /** The same for very many. With `--send`, it ends at the first that fails. */
  giveSeries(messages: readonly Message[]): void;
  /** Gives a message while an earlier send is still blocked, and adds it to `batch`. */
  overtakeWith(message: Message): void;
  /** Says that the fault did not happen. `isImpossible` means that trying again would not help. */
  skip(reason: string, isImpossible?: boolean): void;
  /** The fault is in progress until this has ended. */
  track(work: Promise<unknown>): void;
  /** Proposes a further scenario, which is tried next if this one passes. */
  propose(scenario: Scenario): void;
}

/** The moment at which the service reached the point. */
export interface Moment extends Scene {
  readonly call: Call;
  /** Null if the call does not show which message it is for. */
  readonly message: Message | null;
  /** `held` is a request that waits for the fault. `failing` is one that an outage makes fail again and again. */
  readonly request: 'held' | 'failing' | 'none';
  /** For a timed fault: the time since the delivery. */
  readonly afterMs: number | undefined;
}

/** Holds the request until it calls `release` or ends. */
export type Script = (release: () => void) => Promise<void>;

/** Everything that the engine knows about a kind of `list.ts`. */
export interface FaultDefinition extends FaultPlugin {
  /** Markdown that follows `description` in the manual. */
  readonly details?: string;
  /** A few words that name it for a user, such as `a lost response`, and the same in Chinese. */
  readonly title: string;
  readonly titleZh: string;
  /** Those that its events use, so that a saved history can be told in each language. */
  readonly sentences?: readonly Wording[];
  /**
   * The seconds that all its scenarios typically take for a correct service of the corpus. Work is divided by whole
   * seconds, and tenths only decide which of two kinds is placed first. A kind has no cost of its own if it `runsWith`
   * another, because it follows up on it or reuses its instances or its measurements, or if it takes the place of a
   * kind that does not apply to its broker.
   */
  readonly cost: number | { readonly runsWith: string } | { readonly inPlaceOf: string };
  /** Its scenarios are plans, this many for each seed. Each has the whole `cost`. */
  readonly plans?: number;
  /**
   * The points that every check begins with, and that the quick profile consists of. A negative `count` counts from
   * the last point. A kind that finds more bugs per second has a lower `rank`. Only with `mayWait` is a point of the
   * phase `waiting` picked.
   */
  readonly picks?: { readonly rank: number; readonly count: number; readonly mayWait?: true };
  /** Whether a point that is not picked also belongs to the quick profile. It keeps its place in a default check. */
  isQuick?(spot: Spot): boolean;
  /** A service that promises nothing under one of these kinds promises nothing under this one either. */
  readonly weakerForms?: readonly string[];
  /** What a run waits for: a client's timeouts and retries, `--outage`, or a commit on a timer. */
  readonly outlasts?: 'timeout' | '--outage' | 'timer';
  /** How far a client's backoff can grow during it. Default: `--outage` if it `outlasts` that, otherwise 0. */
  backoffMs?(settings: Settings): number;
  /** What a check tries, or demands, only if `--faults` allows a kind that stands for it. */
  readonly standsFor?: Concern;
  /** The rule whose suspicions it turns into damage. */
  readonly confirms?: Suspicion['rule'];
  /** The kind that does the same without waiting for a commit, which only a loss needs. */
  readonly withoutWait?: string;
  /** Its run shows how long the service retries, and what it does then. */
  readonly showsPolicy?: true;
  /** It measures how fast the service is, and sets `Profile.isSized` when that has decided its size. */
  readonly measuresPace?: true;
  /** It only loads the service. */
  readonly isFaultless?: true;
  /** It starts a second instance, which may fence the first. */
  readonly startsSecond?: true;
  /** For a kind that combines others: those of each variant. The judge sees them in its place. */
  readonly parts?: Readonly<Record<string, readonly string[]>>;
  /** Replaces `description` for these variants. */
  readonly variantDescriptions?: Readonly<Record<string, string>>;
  /** The same fault as a step of random plans. */
  readonly step?: StepDefinition;
}

/** A kind of scenario. A fault that can overlap with others is a `Condition`, which a scenario starts and heals. */
export interface FaultPlugin extends Applicability, RunSetup {
  readonly description: string;
  /** For a broker without `groups`, if the description speaks of groups or partitions. */
  readonly queueDescription?: string;
  readonly phase: Phase;
  points(points: Points): readonly Spot[];
  /** What it gives at a write, and a pass needs there. */
  readonly dose?: Dose;
  /** Whether it can hit this write. With a `dose`, it is then listed for every dependency that the service writes. */
  fitsWrite?(call: Call): boolean;
  /** What happens at a point that is a request or a time. */
  inject?(moment: Moment): Exclude<Action, Promise<void>> | Script;
  /** Gives the messages and injects the fault, for a point that names a workload. */
  load?(scene: Scene): Promise<void>;
}

/** For a kind that cannot always be tried. */
interface Applicability {
  /** It applies only to a broker that has all of these. */
  readonly needs?: readonly Capability[];
  /** The workload to try in its place if the service does not reach the point again. */
  withoutPoint?(channel: string): Spot;
  /** Why a service may give it no point. */
  readonly whyNoPoint?: string;
  /** Why it does not apply to this service, although it has points. */
  whyLeftOut?(search: Search): string | null;
  /** Why this platform cannot inject it. */
  whyImpossible?(): string | null;
}

/** For a kind that needs more than a small batch on one instance. */
interface RunSetup {
  /** It starts with two instances in the group. */
  readonly needsPair?: true;
  /** It kills an instance, so no rule does. `at once` is the cheapest restart, before a request has any effect. */
  readonly kills?: 'at once' | 'later';
  /** It fires at the first message that reaches the point, not only in the middle of a partition's batch. */
  readonly hitsAnyMessage?: true;
  /** Called before a run begins. */
  prepare?(search: Search, fault: Scenario): Promise<void>;
  /** The number of messages of a run, if it is not a small batch. */
  size?(search: Search, fault: Scenario): number;
  /** The smaller runs in which to repeat a violation. Default: one, two and three messages. */
  smallerSizes?(fault: Scenario, size: number): readonly number[];
  /** Takes the place of `inject` at a commit on a timer, as soon as the work is complete. */
  beforeTimer?(scene: Scene, instance: Instance): void;
  /** Called when the service has finished with the messages. */
  finish?(scene: Scene): void;
}

/** Bugs need a fault of each family more often than two of one, so a plan has some of each. */
export const FAMILIES = ['error', 'delay', 'broker', 'instance'] as const;

interface StepDefinition {
  /** Stands for the kind in replay tokens, so it never changes. A new step takes the next free number below 36. */
  readonly code: number;
  readonly family: (typeof FAMILIES)[number];
  /** Its place in the family, on which the plans of a seed depend. Default: `code`. */
  readonly rank?: number;
  /** In a soak, it lasts for most of its plan. */
  readonly isLong?: true;
  /** An idle service on a fast network has nothing to get wrong, so a load surrounds each step on an instance. */
  readonly isLoad?: true;
  /**
   * Its start and length in the quick profile's plan, as shares of that plan's length. The plan has the lasting faults
   * that the profile does not try singly, and none that costs a start.
   */
  readonly quick?: readonly [start: number, length: number];
  /** Default: to every service. `whyLeftOut` and `whyImpossible` of the kind also exclude its step. */
  applies?(points: Points): boolean;
  start(scene: StepScene): Condition;
}

/** What a step gets when it starts. Everything follows from its `choice`, so a replay chooses the same. */
export interface StepScene extends Scene {
  readonly choice: number;
  readonly period: number;
  /** The channel of one of the service's dependencies. */
  readonly dependency: string | undefined;
  readonly isToDependency: Selector;
  pick<T>(all: readonly T[]): T | undefined;
  /** One in `period` of these calls. */
  some(hits: Selector): Selector;
  onInstance(start: (instance: Instance, stage: Stage) => Heal | undefined): Condition;
  /** Sends SIGTERM. The grace period starts when the plan has healed. */
  shutDown(instance: Instance, stage: Stage): void;
}

export const BUSY_COMMIT = 'busy-commit';
export const TIMED = 'timed:';
export const TRAFFIC = 'traffic';

export function isWorkload(point: string): boolean {
  return point !== '' && point !== BUSY_COMMIT && !/[#:]/.test(point);
}
