/** Turns the Produce, commit and Fetch requests of one instance into calls, and applies actions to them as rules. */
import { FaultEngine } from '@mqlab/core/faults/fault-engine.ts';
import type { Body } from '@mqlab/core/faults/request-subjects.ts';
import type { RuleInput } from '@mqlab/core/faults/rule.ts';
import type { Clock } from '@mqlab/core/ports/clock.ts';
import { COMMIT_APIS } from '../search/fault.ts';
import type { Action, Conversation } from './conversation.ts';
import type { Instance } from './instance.ts';
import { type CommitRequest, offsetsIn, type ProduceRequest, producedIn } from './kafka-bodies.ts';
import type { Message } from './messages.ts';

export const RETRIABLE_ERRORS = { Produce: 'NOT_ENOUGH_REPLICAS', commit: 'COORDINATOR_LOAD_IN_PROGRESS' } as const;

type Applied = Exclude<Action, Promise<void>> | 'hold';

const RULES: readonly (readonly [Applied, RuleInput])[] = [
  ['hold', { action: 'hold' }],
  ['drop-response', { action: 'drop-response' }],
  ['error', { api: 'Produce', action: 'error', error: RETRIABLE_ERRORS.Produce }],
  ['error', { action: 'error', error: RETRIABLE_ERRORS.commit }],
  ['leader-change', { action: 'error', error: 'NOT_LEADER_OR_FOLLOWER' }],
];

export class KafkaFaults {
  readonly engine: FaultEngine;
  /** The next Produce request is acknowledged but not stored, as by a leader that fails before it replicates. */
  losesWrite = false;
  /** Delivered since the last Fetch request. */
  delivered: Message[] = [];
  readonly #instance: Instance;
  readonly #conversation: Conversation;
  readonly #topic: string | undefined;
  readonly #actions = new WeakMap<Body, Action>();
  /** The messages that the open transaction concerns. */
  readonly #inTransaction = new Set<Message>();

  constructor(clock: Clock, instance: Instance, conversation: Conversation, topic: string | undefined) {
    this.#instance = instance;
    this.#conversation = conversation;
    this.#topic = topic;
    this.engine = new FaultEngine(clock);
    // An error rule for every API also turns fetch sessions off, so each Fetch request shows its offsets.
    for (const [applied, rule] of RULES) {
      this.engine.add({ ...rule, times: 'always' }, ({ api }, body) => {
        const action = this.#actionFor(api, body!);
        return applied === (action instanceof Promise ? 'hold' : action);
      });
    }
    this.engine.observe(({ id, clientId }, body) => {
      if (clientId !== null && conversation.traits.clientNames.size < 20) conversation.traits.clientNames.add(clientId);
      const action = this.#actions.get(body!);
      if (action instanceof Promise) void action.then(() => instance.isAlive && this.engine.release({ request: id }));
    });
  }

  #actionFor(api: string, body: Body): Action {
    if (!this.#actions.has(body)) this.#actions.set(body, this.#decide(api, body));
    return this.#actions.get(body)!;
  }

  #decide(api: string, body: Body): Action {
    const conversation = this.#conversation;
    const { messages, label } = this.#subjectOf(api, body);
    if (messages.length === 0) return 'pass';
    const points = conversation.pointsOf(api, messages);
    if (api !== 'Fetch') conversation.touch(COMMIT_APIS.includes(api) ? [] : messages);
    for (const { id } of api === 'Produce' ? points.keys() : []) {
      const text = `sent ${id} to topic ${label}`;
      conversation.note(this.#instance.name, { type: 'store', text, value: id, to: 'Kafka', label: `Produce ${id}` });
    }
    const acks = api === 'Produce' ? (body.acks as number) : -1;
    const action = conversation.call({
      instance: this.#instance,
      channel: api,
      label,
      points,
      protocol: 'kafka',
      acks,
    });
    if (action !== 'leader-change' || acks === -1) return action;
    this.losesWrite = true;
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
    } else if (COMMIT_APIS.includes(api)) {
      const offsets = offsetsIn(body as CommitRequest, conversation, this.#topic);
      messages = offsets.flatMap(({ partition, offset }) =>
        conversation.log[partition]!.slice(conversation.committed(partition), offset).flatMap((each) => each ?? []),
      );
    }
    if (typeof body.transactionalId === 'string') for (const message of messages) this.#inTransaction.add(message);
    return { messages, label };
  }
}
