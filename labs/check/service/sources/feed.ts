/** Creates messages, and gives them to the service through its source, in order and in the background. */

import type { CommandResult } from '../rig/child.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { CommandSource } from './command.ts';
import { brokerSource, type Source } from './source.ts';

const MESSAGES_PER_LANE = 3;

export class Feed {
  readonly source: Source;
  /** Every message so far, in order and without repeats. */
  readonly sent: Message[] = [];
  readonly #rig: Rig;
  readonly #known = new WeakSet<Message>();
  #queue: Promise<void> = Promise.resolve();
  #queued = 0;
  #error: unknown = null;

  constructor(rig: Rig) {
    const { send } = rig.settings;
    this.#rig = rig;
    this.source = send === undefined ? brokerSource(rig) : new CommandSource(rig, send);
  }

  get lastFailure(): CommandResult | null {
    return this.source.lastFailure;
  }

  /** @throws The error of a write that failed. */
  get isBusy(): boolean {
    if (this.#error !== null) throw this.#error;
    return this.#queued > 0;
  }

  get isIdle(): boolean {
    return this.#queued === 0;
  }

  /** Creates messages. Each partition gets three in turn, and `--send` gets half as many in all. */
  create(size: number): Message[] {
    const { isLog, lanes } = this.source;
    const length = !isLog && size > MESSAGES_PER_LANE ? Math.ceil(size / 2) : size;
    return Array.from({ length }, (_, at) => this.createIn(Math.floor(at / MESSAGES_PER_LANE) % lanes));
  }

  createIn(lane: number): Message {
    return this.#rig.conversation.messages.next(lane);
  }

  /** One message for each partition. */
  createRound(): Message[] {
    return Array.from({ length: this.source.lanes }, (_, lane) => this.createIn(lane));
  }

  /** Works in the background, because a fault can block a send. A message may be given again. */
  give(messages: readonly Message[], isConcurrent = false): void {
    this.later(this.#giving(messages, () => this.source.give(messages, isConcurrent)));
  }

  giveSeries(messages: readonly Message[]): void {
    this.later(this.#giving(messages, () => this.source.giveSeries?.(messages) ?? this.source.give(messages, false)));
  }

  /** Gives a message while an earlier send is still blocked. */
  overtakeWith(message: Message): void {
    const given = this.#giving([message], () => this.source.give([message], false))();
    // `later` keeps the error.
    given.catch(() => {});
    this.later(() => given);
  }

  #giving(messages: readonly Message[], give: () => Promise<void>): () => Promise<void> {
    const { conversation, totals, stores } = this.#rig;
    const fresh = [...new Set(messages)].filter((message) => !this.#known.has(message));
    for (const message of fresh) {
      message.hasFailedCall = conversation.hasHiddenFailures;
      this.#known.add(message);
      conversation.batch.add(message);
      totals.open.add(message);
      stores?.subjects.push(message);
      this.sent.push(message);
    }
    return async () => {
      await this.#setUp(fresh);
      await give();
    };
  }

  /** Prepares an entity that gets no message. Nothing judges it. */
  async setUpOnly(message: Message): Promise<void> {
    await this.#setUp([message]);
    if (this.source.isLog) await this.source.give([message], false);
  }

  /** Runs `work` when everything before it has been given. */
  later(work: () => Promise<void>): void {
    this.#queued++;
    this.#queue = this.#queue
      .then(work)
      .catch((error: unknown) => {
        this.#error = error;
      })
      .finally(() => this.#queued--);
  }

  async #setUp(messages: readonly Message[]): Promise<void> {
    const { setup } = this.#rig.settings;
    if (typeof setup !== 'string') return;
    for (const message of messages)
      if (!message.isPoison || message.isAborted) await this.#rig.prepare('setup', setup, message.id);
  }
}
