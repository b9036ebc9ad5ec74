/** Observes how the service uses each topic that it writes, and marks the messages that are dead letters. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { isInternal, titleOf } from '../broker-terms.ts';
import { deadLetterSign, hasDeadLetterName, isCopy } from '../judge/dead-letter-topics.ts';
import { hasFailedCall } from '../judge/failed-calls.ts';
import { mentionsFault } from '../stores/names.ts';
import type { Conversation } from './conversation.ts';
import type { EffectSource } from './effect-source.ts';
import type { Instance } from './instance.ts';
import type { Message } from './messages.ts';
import type { Settings } from './setup.ts';

type Choices = Pick<Settings, 'deadLetterTopics' | 'effectsTopic' | 'expectations' | 'isDeadLetter'>;

const UNUSED = { isRoutine: false, followsFailures: false, hasCopies: false };

export class DeadLetters {
  /** No fault has been injected yet. */
  isBaseline = true;
  readonly #settings: Choices;
  readonly #conversation: Conversation;
  readonly #uses = new Map<string, typeof UNUSED>();
  readonly #marked = new Set<Message>();

  constructor(settings: Choices, conversation: Conversation) {
    this.#settings = settings;
    this.#conversation = conversation;
  }

  /** One sentence for each guess. */
  get guesses(): string[] {
    return [...this.#uses].flatMap(([topic, { isRoutine }]) => {
      if (this.#choiceFor(topic) !== undefined) return [];
      const [sign, title] = [this.#signOf(topic), titleOf(topic)];
      if (sign === null) {
        return isRoutine && hasDeadLetterName(topic)
          ? `The ${title} is an output, because every message reaches it without faults. If it holds dead letters, add --dead-letter-${title.replace(/^exchange .*/s, 'queue NAME')}.`
          : [];
      }
      const why =
        sign === 'name'
          ? 'by its name'
          : 'which gets a copy of a message after a failure, and which the service does not read';
      return `The dead-letter ${title}, ${why}. If it is not one, add --expect ${shellQuoted(`${title}=at-least-once`)}.`;
    });
  }

  /** The topics that only some messages reach. */
  get occasionalTopics(): string[] {
    return [...this.#uses].flatMap(([topic, { isRoutine }]) => (isRoutine ? [] : topic));
  }

  has(topic: string): boolean {
    return this.#choiceFor(topic) ?? this.#signOf(topic) !== null;
  }

  /** Whether its name suggests dead letters, and the user has not said otherwise. */
  isSuspect(topic: string): boolean {
    return this.#choiceFor(topic) ?? hasDeadLetterName(topic);
  }

  /** A control has reached it without any failure. Returns whether that overrules a guess from its use. */
  disprove(topic: string): boolean {
    const isGuess = !this.isSuspect(topic) && !mentionsFault(topic) && this.#signOf(topic) === 'behavior';
    if (isGuess) this.#uses.get(topic)!.followsFailures = false;
    return isGuess;
  }

  onProduce(
    { name, service, isSignaled }: Pick<Instance, 'name' | 'service' | 'isSignaled'>,
    topic: string,
    message: Message,
  ): void {
    const { history, batch, blocked } = this.#conversation;
    const use = this.#uses.get(topic) ?? { ...UNUSED, followsFailures: true };
    this.#uses.set(topic, use);
    const mayHoldThem = this.has(topic) || (use.followsFailures && (this.isBaseline || !use.isRoutine));
    if (mayHoldThem && this.#choiceFor(topic) !== false) {
      const { id, writes, outputAtMs } = message;
      const countsTimeouts = !isSignaled && !this.isBaseline;
      const excuses = this.#conversation.excusesOf({ name, service });
      const isUncommitted = excuses.sharesTransactions && writes.length === 0 && outputAtMs === null;
      const hasFailed =
        message.hasFailedCall ||
        (countsTimeouts && blocked.has(message)) ||
        hasFailedCall(history, { id, process: name, topic, countsTimeouts, isUncommitted }) ||
        (!message.isPoison && excuses.claimUnseenFailure());
      // Without faults, a valid message has no excuse.
      message.hasFailedCall = hasFailed && !this.isBaseline;
      // Earlier dead letters stay what they are. This one is then judged as lost.
      const isSettled = !this.isBaseline && this.#signOf(topic) === 'behavior';
      use.followsFailures &&= hasFailed || message.isPoison || isSettled;
    }
    if (this.isBaseline && batch.size > 1)
      use.isRoutine ||= [...batch].every((each) => each === message || each.forwardedTo.has(topic));
  }

  /** Marks the messages that are committed in a dead-letter topic. */
  async read(sourceOf: (topic: string) => Pick<EffectSource, 'read'>): Promise<void> {
    const conversation = this.#conversation;
    for (const [topic, use] of this.#uses) {
      if (!this.has(topic) && (use.isRoutine || !use.followsFailures)) continue;
      // The topic does not exist if its creation is not allowed.
      const records = await sourceOf(topic)
        .read()
        .catch(() => []);
      const found = records.flatMap((each) =>
        conversation.messages.in(each.text).map((message) => ({ ...each, message })),
      );
      use.hasCopies ||= found.some(({ text, message: { id, records: own } }) =>
        own.some(({ value }) => isCopy(text, String(value ?? ''), id)),
      );
      if (!this.has(topic)) continue;
      const isNamed = this.isSuspect(topic);
      for (const { message, key, value } of found) {
        const given = message.records.at(-1)!;
        const original = { key: given.isKeyless ? '' : given.key, value: given.value };
        if (this.#settings.isDeadLetter?.({ topic, key, value, original }) === false) continue;
        // The service may only report a failed attempt there, and try again.
        if (!isNamed && message.declaredAtMs === null && conversation.commitAtMs !== null) continue;
        message.deadLetter ??= topic;
        this.#marked.add(message);
      }
    }
    // A topic can turn out to be an output, or a retry topic.
    for (const message of this.#marked) {
      if (this.has(message.deadLetter!)) continue;
      message.deadLetter = undefined;
      this.#marked.delete(message);
    }
  }

  /** Undefined if it is left to a guess. Only its full name in `--expect` speaks about one topic. */
  #choiceFor(topic: string): boolean | undefined {
    const { deadLetterTopics, effectsTopic, expectations } = this.#settings;
    if (deadLetterTopics.includes(topic)) return true;
    const isOutput = topic === effectsTopic || [titleOf(topic), topic].some((each) => expectations.has(each));
    const isState = isInternal(topic) && !hasDeadLetterName(topic);
    const { consumption } = this.#conversation;
    if (isOutput || isState || consumption.inputs.has(topic)) return false;
    return consumption.roleOf(topic) && consumption.roleOf(topic) === 'dead-letter';
  }

  #signOf(topic: string): ReturnType<typeof deadLetterSign> {
    const isRead = this.#conversation.traits.fetchedTopics.has(topic);
    return deadLetterSign(topic, { ...(this.#uses.get(topic) ?? UNUSED), isRead });
  }
}
