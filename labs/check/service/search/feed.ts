/** Gives messages to the service, through its topic or through the `--send` command. */
import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import type { Instance } from '../rig/instance.ts';
import type { Message } from '../rig/messages.ts';
import type { CommandResult } from '../rig/processes.ts';
import type { Rig } from '../rig/rig.ts';
import { ACKNOWLEDGED, channelOf } from './fault.ts';

const SEND_MS_MAX = 15_000;
const MESSAGES_PER_PARTITION = 3;

export class Feed {
  /** Every message so far, in order and without repeats. */
  readonly sent: Message[] = [];
  lastFailure: CommandResult | null = null;
  readonly #rig: Rig;
  #queue: Promise<void> = Promise.resolve();
  #queued = 0;
  #error: unknown = null;

  constructor(rig: Rig) {
    this.#rig = rig;
  }

  /** Creates messages. Each partition gets three in turn, and `--send` gets half as many in all. */
  create(size: number): Message[] {
    const { conversation, settings } = this.#rig;
    const isSend = settings.send !== undefined;
    const length = isSend && size > MESSAGES_PER_PARTITION ? Math.ceil(size / 2) : size;
    const partitionOf = (at: number): number => Math.floor(at / MESSAGES_PER_PARTITION) % settings.partitions;
    return Array.from({ length }, (_, at) => conversation.messages.next(isSend ? 0 : partitionOf(at)));
  }

  /** @throws The error of a write that failed. */
  get isBusy(): boolean {
    if (this.#error !== null) throw this.#error;
    return this.#queued > 0;
  }

  /** Works in the background, because a fault can block a send. */
  give(messages: readonly Message[]): void {
    const { conversation, settings } = this.#rig;
    for (const message of new Set(messages)) {
      conversation.batch.add(message);
      this.sent.push(message);
    }
    this.#queued++;
    this.#queue = this.#queue
      .then(() => (settings.send === undefined ? this.#produce(messages) : this.#send(settings.send, messages)))
      .catch((error: unknown) => {
        this.#error = error;
      })
      .finally(() => this.#queued--);
  }

  async #produce(messages: readonly Message[]): Promise<void> {
    const { cluster, conversation, settings } = this.#rig;
    const offsets = await cluster.produce(settings.topic!, messages);
    messages.forEach((message, at) => {
      message.isAcknowledged = true;
      conversation.place(message, message.partition, offsets[at]!);
    });
    conversation.touch(messages);
  }

  async #send(command: string, messages: readonly Message[]): Promise<void> {
    const rig = this.#rig;
    const { conversation } = rig;
    for (const message of messages) {
      const isUp = (instance: Instance): boolean =>
        instance.isReady && performance.now() - instance.startedAtMs > rig.blindStartMs;
      // After the limit, the send fails.
      await rig.until(() => rig.running.some(isUp), SEND_MS_MAX + 4 * rig.startMs);
      const instance = rig.running.at(-1) ?? rig.latest!;
      const { id } = message;
      conversation.note('Caller', {
        type: 'store',
        text: `sent ${id} to the service`,
        value: id,
        to: instance.name,
        label: id,
      });
      conversation.deliver(instance, [message]);
      const result = await rig.runCommand(command.replaceAll('{id}', shellWord(id)), instance, SEND_MS_MAX);
      message.isAcknowledged = result.exitCode === 0;
      conversation.touch([message]);
      if (!message.isAcknowledged) {
        this.lastFailure = result;
        conversation.note('Caller', { type: 'store', text: `got no acknowledgement for ${id}`, value: id });
        continue;
      }
      const text = `got the acknowledgement for ${id}`;
      conversation.note('Caller', { type: 'store', text, value: id, to: instance.name, label: '' });
      const channel = channelOf(ACKNOWLEDGED);
      const points = conversation.pointsOf(channel, [message]);
      void conversation.call({ instance, channel, label: '', points, protocol: 'unknown' });
    }
  }
}
