/** Turns the Produce, commit and Fetch requests of one instance into calls, and applies actions to them as rules. */

import { FaultEngine } from '@mqlab/core/faults/fault-engine.ts';
import type { Body } from '@mqlab/core/faults/request-subjects.ts';
import type { RuleInput } from '@mqlab/core/faults/rule.ts';
import type { Clock } from '@mqlab/core/ports/clock.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { COMMIT_APIS, KAFKA } from '../../broker-terms.ts';
import type { PublishedEvent } from '../../judge/history.ts';
import { type Action, DENIED } from '../../rig/action.ts';
import type { Call, Conversation } from '../../rig/conversation.ts';
import type { Instance } from '../../rig/instance.ts';
import type { Message } from '../../rig/messages.ts';
import { type CommitRequest, offsetsIn, type ProduceRequest, producedIn } from './bodies.ts';
import { forBroker } from './shifted-offsets.ts';

const RETRIABLE_ERRORS = { Produce: 'NOT_ENOUGH_REPLICAS', commit: 'COORDINATOR_LOAD_IN_PROGRESS' } as const;

/** The requests that only a coordinator serves. */
const COORDINATOR_APIS =
  /^(FindCoordinator|JoinGroup|SyncGroup|(ConsumerGroup)?Heartbeat|(Txn)?OffsetCommit|OffsetFetch|Add\w+ToTxn|EndTxn)$/;

const UNEXPECTED = 'UNKNOWN_SERVER_ERROR';
const GROUP_DENIED = 'GROUP_AUTHORIZATION_FAILED';
/** The requests by which a client finds its place again. Clients hide the retriable errors of these. */
const LOOKUPS: Readonly<Record<string, Pick<Call, 'errors' | 'isRoutine'>>> = {
  OffsetFetch: { errors: { error: UNEXPECTED, denied: GROUP_DENIED } },
  ListOffsets: { errors: { error: UNEXPECTED, denied: DENIED } },
  FindCoordinator: { errors: { denied: GROUP_DENIED }, isRoutine: true },
  Metadata: { errors: { denied: DENIED }, isRoutine: true },
};

type Decision = Action | 'no-coordinator';
type Applied = Exclude<Decision, Promise<void>> | 'hold';

export const RULES: readonly (readonly [Applied, RuleInput])[] = [
  ['hold', { action: 'hold' }],
  ['drop-response', { action: 'drop-response' }],
  ['disconnect', { action: 'disconnect' }],
  ['no-coordinator', { action: 'error', error: 'COORDINATOR_NOT_AVAILABLE' }],
  ...Object.entries(LOOKUPS).flatMap(([api, { errors }]) =>
    Object.entries(errors!).map(
      ([applied, error]) => [applied, { api, action: 'error', error }] as [Applied, RuleInput],
    ),
  ),
  ['error', { api: 'Produce', action: 'error', error: RETRIABLE_ERRORS.Produce }],
  ['error', { action: 'error', error: RETRIABLE_ERRORS.commit }],
  ['denied', { action: 'error', error: DENIED }],
  ['leader-change', { action: 'error', error: 'NOT_LEADER_OR_FOLLOWER' }],
];

export class KafkaFaults {
  readonly engine: FaultEngine;
  /** The next Produce request is not stored, and gets this code. NONE is a leader that fails before it replicates. */
  unstoredWrite: ErrorCode | null = null;
  /** Returns a promise if a Metadata request must wait for the creation of a topic. */
  onMetadata: (body: Body) => Promise<void> | undefined = () => undefined;
  /** Delivered since the last Fetch request. */
  delivered: Message[] = [];
  /** When a commit last failed, or a request that the client needs before it can commit. */
  commitFailedAtMs = -Infinity;
  readonly #instance: Instance;
  readonly #conversation: Conversation;
  readonly #actions = new WeakMap<Body, Decision>();
  /** The events of the latest Produce request with each message. */
  readonly #produced = new WeakMap<Message, PublishedEvent[]>();
  /** The messages that the open transaction concerns. */
  readonly #inTransaction = new Set<Message>();

  constructor(clock: Clock, instance: Instance, conversation: Conversation) {
    this.#instance = instance;
    this.#conversation = conversation;
    this.engine = new FaultEngine(clock);
    // An error rule for every API also turns fetch sessions off, so each Fetch request shows its offsets.
    for (const [applied, rule] of RULES) {
      this.engine.add({ ...rule, times: 'always' }, ({ api }, body) => {
        const action = this.actionFor(api, body!);
        return applied === (action instanceof Promise ? 'hold' : action);
      });
    }
    this.engine.observe(({ id, clientId }, body) => {
      if (clientId !== null && conversation.traits.clientNames.size < 20) conversation.traits.clientNames.add(clientId);
      const action = this.#actions.get(body!);
      if (action instanceof Promise) void action.then(() => instance.isAlive && this.engine.release({ request: id }));
    });
  }

  /** Returns a function that records the outcome of the Produce request that has just been seen with these messages. */
  outcomeNoterFor(messages: readonly Message[]): (error: string, topic?: string) => void {
    const events = new Set(messages.flatMap((each) => this.#produced.get(each) ?? []));
    return (error, topic) => {
      for (const event of events) {
        if (event.isError || event.outcome === '' || event.to !== (topic ?? event.to)) continue;
        Object.assign(event, {
          outcome: error === 'NONE' ? 'OK' : error,
          isError: error !== 'NONE',
          respondedAtMs: this.#conversation.now(),
        });
      }
    };
  }

  /** Decides once for each request. */
  actionFor(api: string, body: Body): Decision {
    if (this.#actions.has(body)) return this.#actions.get(body)!;
    const action = this.#decide(api, body);
    this.#actions.set(body, action);
    // A commit may share its connection with any other request.
    const closesConnection = action === 'disconnect' || action === 'drop-response';
    if (closesConnection || (action !== 'pass' && COORDINATOR_APIS.test(api)))
      this.commitFailedAtMs = this.#conversation.now();
    return action;
  }

  #decide(api: string, body: Body): Decision {
    const conversation = this.#conversation;
    const instance = this.#instance;
    const outage = conversation.outageOf(KAFKA, instance);
    if (outage?.mode === 'down') return 'disconnect';
    if (api === 'FindCoordinator') conversation.noteFailure(KAFKA, instance);
    if (outage !== undefined && COORDINATOR_APIS.test(api)) return 'no-coordinator';
    if (api in LOOKUPS) {
      const lookup = { instance, channel: api, label: '', points: new Map(), ...LOOKUPS[api] };
      const action = conversation.call({ ...lookup, protocol: 'kafka' });
      if (action !== 'pass') return action;
    }
    if (api === 'Metadata') return this.onMetadata(body) ?? 'pass';
    if (api === 'SyncGroup' && conversation.rebalanceDelays.size > 0) return [...conversation.rebalanceDelays][0]!();
    if (api.endsWith('Heartbeat')) return instance.beforeHeartbeat?.() ?? 'pass';
    if (api === 'Fetch' && instance.beforeFetch !== undefined) return instance.beforeFetch();
    const { messages, label } = this.#subjectOf(api, body);
    if (messages.length === 0) return 'pass';
    const points = conversation.pointsOf(api, messages, instance.service);
    if (api !== 'Fetch') conversation.touch(COMMIT_APIS.includes(api) ? [] : messages);
    const acks = api === 'Produce' ? (body.acks as number) : -1;
    const retriableError = RETRIABLE_ERRORS[api === 'Produce' ? api : 'commit'];
    const reject = (action: 'error' | 'denied'): void => {
      this.unstoredWrite = ErrorCode[action === 'denied' ? DENIED : retriableError];
    };
    const call = { instance, channel: api, label, points, acks, retriableError, reject };
    const action = conversation.call({ ...call, protocol: 'kafka' });
    if (api === 'Produce' && (action === 'error' || (action === 'leader-change' && acks === -1)))
      this.outcomeNoterFor(messages)(action === 'error' ? RETRIABLE_ERRORS.Produce : 'NOT_LEADER_OR_FOLLOWER');
    if (api === 'Produce' && action === 'denied') this.outcomeNoterFor(messages)(DENIED);
    if (action !== 'leader-change' || acks === -1) return action;
    this.unstoredWrite = ErrorCode.NONE;
    return 'pass';
  }

  #subjectOf(api: string, body: Body): { readonly messages: readonly Message[]; readonly label: string } {
    const conversation = this.#conversation;
    if (api === 'Fetch') return { messages: this.delivered.splice(0), label: '' };
    if (api === 'EndTxn') {
      const messages = body.committed === true ? [...this.#inTransaction] : [];
      this.#inTransaction.clear();
      return { messages, label: '' };
    }
    let messages: Message[] = [];
    let label = '';
    if (api === 'Produce') {
      const produced = producedIn(body as ProduceRequest, conversation).filter((each) => each.messages.length > 0);
      messages = [...new Set(produced.flatMap((each) => each.messages))];
      label = [...new Set(produced.map(({ topic }) => topic))].join(', ');
      const events: PublishedEvent[] = [];
      for (const message of messages) this.#produced.set(message, events);
      for (const each of produced) {
        const ids = each.messages.filter((message) => conversation.batch.has(message)).map(({ id }) => id);
        const data: PublishedEvent = {
          type: 'published',
          to: each.topic,
          ids,
          ...(body.acks === 0 && { outcome: '', respondedAtMs: this.#conversation.now() }),
        };
        if (ids.length > 0) events.push(conversation.note(this.#instance.name, data));
      }
    } else if (COMMIT_APIS.includes(api)) {
      const { offsets } = conversation;
      const commit = forBroker(api, body, conversation) as CommitRequest;
      messages = offsetsIn(commit, conversation).flatMap(({ group, topic, partition, offset }) =>
        offsets
          .logOf(topic, partition)
          .slice(offsets.committed(topic, partition, group), offset)
          .flatMap((each) => each ?? []),
      );
      messages = [...new Set(messages)];
    }
    if (typeof body.transactionalId === 'string') for (const message of messages) this.#inTransaction.add(message);
    return { messages, label };
  }
}
