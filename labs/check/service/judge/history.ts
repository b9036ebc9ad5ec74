/**
 * The history of one run: what mqlab did and what it observed, in order.
 *
 * Invariants:
 * - A history is plain data, and contains no judgment. The other files of this directory are pure functions of it.
 * - Events are only appended. The last `read` counts, and also covers the messages of earlier runs.
 */

import { IMPLIED_BROKER } from '../broker-terms.ts';
import type { Guarantee } from '../options.ts';
import type { Fact } from '../phrases/faults.en.ts';
import type { Acknowledgement, Departure } from '../phrases/parts.ts';
import type { ScenarioEvent, ServiceState, Wait, Write } from './context.ts';
import type { Sum } from './total.ts';

export interface Lane {
  /** A topic or a queue. */
  readonly source: string;
  /** The part of it that is ordered, such as `orders-0`. */
  readonly lane: string;
}

/** Where one copy of a message is. A position only identifies it within the lane. */
export interface Slot extends Lane {
  readonly position: number;
}

export interface Records extends Lane {
  /** In the order of the lane. */
  readonly records: readonly { readonly id: string; readonly position: number }[];
  /** The service saw each position and offset higher by this. */
  readonly shift?: number;
}

/** What happened to messages in the broker. `../brokers/` derives these events, and words them. */
export type BrokerEvent = Records &
  /** `committed` is set if the instance read below this offset, although it could know that it was committed. */
  (
    | { readonly type: 'delivered'; readonly isRedelivered?: boolean; readonly committed?: number }
    /** mqlab wrote them. A copy is a message that the lane already has. */
    | { readonly type: 'stored'; readonly isCopy?: boolean }
    /** An instance began to read the lane at `position`, and so does not get `records`. */
    | { readonly type: 'resumed'; readonly position: number }
    /** `records` are those that it newly covers. Each `group` acknowledges separately. */
    | {
        readonly type: 'acknowledged';
        readonly group?: string;
        readonly offset?: number;
        readonly by?: Acknowledgement;
      }
    /** They returned to their queue or left it, without an acknowledgement. `to` are the queues that got them. */
    | { readonly type: 'moved'; readonly reason: Departure; readonly to: readonly string[] }
  );

export interface MessageState {
  readonly id: string;
  readonly key: string;
  /** The input lane to which it was given. */
  readonly lane: number;
  /** It was given before the current run. */
  readonly isEarlier?: boolean;
  /** When a request or a response last concerned it. */
  readonly seenAtMs: number;
  /** By Kafka, or with `--send` by the service. */
  readonly isAcknowledged: boolean;
  /** Its places in the input topics. */
  readonly places: readonly Slot[];
  /** The dead-letter topic in which it is committed. */
  readonly deadLetter?: string;
  /** It is in a topic in which the service has to commit it. */
  readonly needsCommit?: boolean;
  /** Every group had committed past it: in all such topics, and in the inputs. */
  readonly isCommitted?: boolean;
  readonly isInputCommitted?: boolean;
  /** The service has sent it to another topic. */
  readonly isForwarded?: boolean;
  readonly isInBroker?: boolean;
  /** It is uncommitted in a topic that the service reads only after a failure. */
  readonly isInRetryTopic?: boolean;
  /** The service has published it to its own input again, as for a delayed retry, and has not finished that copy. */
  readonly isRescheduled?: boolean;
  /** Left out if it has all of its effects. */
  readonly writes?: readonly Write[];
  /** A call for it failed, or one that may have been for it. */
  readonly hasFailedCall?: boolean;
  /** The service cannot parse it. */
  readonly isPoison?: boolean;
  /** Its transaction was aborted, so it must have no effect. */
  readonly isAborted?: boolean;
}

export interface Applied {
  /** 1 is what the run without faults showed. */
  readonly times: number;
  /** What was found, such as `+10`. */
  readonly actual?: string;
  /** The place of the first effect among the others of its `lane`. */
  readonly position?: number;
  /** Order is defined only within a lane, such as a partition of the output. */
  readonly lane?: string;
  /** For a record: its key, which is empty if it has none. */
  readonly key?: string;
  /** Further records of the message have the same key, but another lane. */
  readonly isScattered?: boolean;
}

interface Named {
  readonly name: string;
  readonly guarantee: Guarantee;
  readonly perMessage: string;
}

export type EffectReading =
  /** `keyed` counts something that contains the id. `value` compares a final state. */
  | (Named & { readonly kind: 'keyed' | 'value'; readonly byId: Readonly<Record<string, Applied>> })
  /** A sum without ids. It has grown by `actual` since the messages in `amounts` were given. */
  | (Named & Sum & { readonly kind: 'total'; readonly amounts: Readonly<Record<string, number>> });

export interface RequestEvent {
  readonly type: 'request';
  /** The name of the dependency. */
  readonly to: string;
  /** Empty if the request is not readable. */
  readonly label: string;
  readonly ids: readonly string[];
  /** It contains no id, and belongs to `ids` only because it followed a request that did. */
  readonly isFollowing?: boolean;
  /** The committed messages, of any run, for which the same request had already succeeded. */
  readonly repeats?: readonly string[];
  /** The `Idempotency-Key` header of an HTTP request, masked. */
  readonly idempotencyKey?: string;
  /** The messages, of any run, whose object it has replaced. */
  overwrites?: readonly string[];
  /** Set if a fault has hit a write of which the client gets no result, because of this setting. */
  unacknowledged?: { readonly setting: string; readonly instead: string };
  /** Set when the dependency responds. */
  outcome?: string;
  isError?: boolean;
  respondedAtMs?: number;
  /** Set when its connection closes before the service has the response. */
  closedAtMs?: number;
}

export interface PublishedEvent {
  readonly type: 'published';
  /** A topic or an exchange. */
  readonly to: string;
  readonly ids: readonly string[];
  /** Set when the broker responds. It is empty with `acks=0`, and without publisher confirms. */
  outcome?: string;
  isError?: boolean;
  respondedAtMs?: number;
}

export interface FaultEvent {
  readonly type: 'fault';
  /** A few words, such as `SIGKILL`. */
  readonly label: string;
  /** What happened, for the story. Absent in a history of an earlier release, and if a plug-in gives only text. */
  readonly fact?: Fact | undefined;
  /** By effect, the messages that it already had. Only for an effect whose writes pass through no proxy. */
  applied?: Readonly<Record<string, readonly string[]>>;
  /** Its sentence in English. A story shows it if there is no `fact`. */
  readonly text: string;
  /** The kind of fault, if it is not that of the scenario. */
  readonly kind?: string;
  /** The messages whose call it hit, and where that call went. */
  readonly ids?: readonly string[];
  readonly to?: string;
  /** Its place in a plan of overlapping faults. */
  readonly step?: number;
}

export interface ReadEvent {
  readonly type: 'read';
  /** In the order in which they were given. */
  readonly messages: readonly MessageState[];
  readonly effects: readonly EffectReading[];
  /** The effects that were read and not judged. A read that ends a wait for a batch leaves them out. */
  readonly setAside?: readonly EffectReading[];
  readonly service: ServiceState;
  readonly wait?: Wait | undefined;
}

/** Its time is that at which the read began. */
export type Read = Event & ReadEvent;

export type EventData =
  | BrokerEvent
  /** mqlab ran the `--send` command, and it ended. */
  | { readonly type: 'send'; readonly id: string; readonly to: string }
  | {
      readonly type: 'sent';
      readonly id: string;
      readonly to: string;
      readonly isAcknowledged: boolean;
      readonly hasTimedOut?: boolean;
    }
  | PublishedEvent
  | RequestEvent
  /** `{http}` ignored a request, because another message had used its `Idempotency-Key`. */
  | { readonly type: 'key-reused'; readonly ids: readonly string[]; readonly by: string }
  | FaultEvent
  /** A lasting fault made one more call fail. */
  | { readonly type: 'failed'; readonly to: string; readonly ids: readonly string[] }
  /** The outputs of these messages went to topics whose lanes did not change meanwhile. */
  | { readonly type: 'partitioned'; readonly ids: readonly string[] }
  /** A running instance learned of a rebalance. `isEvicted` means that it had lost its membership. */
  | { readonly type: 'rebalanced'; readonly isEvicted?: boolean }
  /** Each of these messages has this many identical rows, requests or records in the run without faults. */
  | { readonly type: 'identical'; readonly effect: string; readonly ids: readonly string[]; readonly times: number }
  | { readonly type: 'log'; readonly line: string }
  | ScenarioEvent
  /** These effects also deviated without a fault, so what was expected of them is wrong. */
  | { readonly type: 'withdrawn'; readonly effects: readonly string[] }
  /** The most requests that `{http}` had in flight during a backlog. */
  | { readonly type: 'concurrency'; readonly peak: number; readonly ids: readonly string[] }
  | ReadEvent;

/** `process` is an instance, `Caller`, `Kafka`, `RabbitMQ` or `mqlab`. */
export type Event = EventData & { readonly process: string; readonly atMs: number };

export type History = readonly Event[];

export function eventsOf<T extends Event['type']>(history: History, type: T): (Event & { readonly type: T })[] {
  return history.filter((event): event is Event & { readonly type: T } => event.type === type);
}

export function finalReadOf(history: History): Pick<ReadEvent, 'messages' | 'effects'> {
  return eventsOf(history, 'read').at(-1) ?? { messages: [], effects: [] };
}

export function scenarioOf(history: History): ScenarioEvent {
  const scenario = eventsOf(history, 'scenario').at(-1);
  if (scenario === undefined) throw new Error('The history has no scenario');
  return scenario;
}

export function brokerIn(history: History): string {
  return eventsOf(history, 'scenario').at(-1)?.habits.broker ?? IMPLIED_BROKER;
}

export function slotsOf({ source, lane, records }: Records, ids: readonly string[]): Slot[] {
  return records.filter(({ id }) => ids.includes(id)).map(({ position }) => ({ source, lane, position }));
}

export function covers({ lane, records }: Records, slot: Slot): boolean {
  return lane === slot.lane && records.some(({ position }) => position === slot.position);
}

/** The destination of a fault on the Schema Registry. No dependency has a hyphen in its name. */
export const REGISTRY = 'schema-registry';
