/**
 * The publishing half of a channel. Each message becomes a call, and is stored, rejected or returned.
 *
 * Invariant: RabbitMQ numbers only the messages that reach it, so confirms are translated to the service's numbers.
 */

import { PUBLISH, queueNamed } from '../../broker-terms.ts';
import type { PublishedEvent } from '../../judge/history.ts';
import { familyOf } from '../../rig/background.ts';
import type { Call } from '../../rig/conversation.ts';
import { type Channel, whenCommitted } from './channel.ts';
import { type Command, methodFrame, withMethod } from './frames.ts';
import type { MethodOf } from './methods.ts';
import { publicationOf } from './publication.ts';
import type { Copy, Envelope } from './queues.ts';
import { REPLY } from './replies.ts';
import { hideUserId, userIdError } from './user-id.ts';

const OUTCOMES = { confirmed: 'basic.ack', nacked: 'basic.nack', returned: 'basic.return' } as const;
/** Without confirms, this many are kept, for a return or a channel error that follows. */
const UNCONFIRMED_KEPT = 1000;

interface Sent {
  readonly number: number;
  readonly envelope: Envelope;
  readonly events: readonly PublishedEvent[];
  copies: readonly Copy[];
}

export class Publisher {
  readonly #channel: Channel;
  /** By RabbitMQ's number. */
  readonly #sent = new Map<number, Sent>();
  #hasConfirms = false;
  #count = 0;
  #forwarded = 0;

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  selectConfirms(): void {
    if (this.#hasConfirms) return;
    [this.#hasConfirms, this.#count, this.#forwarded] = [true, 0, 0];
    this.#sent.clear();
  }

  /** Returns false if the instance ended while the message was held. */
  async publish(command: Command, method: MethodOf<'basic.publish'>): Promise<boolean> {
    const channel = this.#channel;
    const { host, conversation, instance } = channel;
    const error = userIdError(command, channel.user);
    if (error !== undefined) {
      host.lastError = error;
      conversation.noteFault(instance.name, 'channel error', { type: 'channel-closed', text: error });
      channel.fail(REPLY.preconditionFailed, error);
      return true;
    }
    const envelope = host.envelopeOf(method, command.content!);
    const messages = conversation.messages.in(envelope.text);
    const routed = await host.destinationsOf(envelope);
    const destinations = routed.map(([to, queue]) => [messages.length > 0 ? to : familyOf(to), queue] as const);
    host.habits.republishesDeaths ||=
      'x-death' in envelope.headers && destinations.some(([, queue]) => host.topology.deadLetterRoute(queue, envelope));
    const alternates = host.topology.alternateRoute(envelope);
    const ids = messages.filter((each) => conversation.batch.has(each)).map(({ id }) => id);
    const isAnswered = this.#hasConfirms || channel.transaction !== undefined;
    const events = (ids.length === 0 ? [] : destinations).map(([to]) =>
      conversation.note<PublishedEvent>(instance.name, {
        ...{ type: 'published', to, ids },
        ...(!isAnswered && { outcome: '', respondedAtMs: conversation.now() }),
      }),
    );
    if (messages.length > 0) conversation.touch(messages);
    if (messages.length > 0 && !envelope.isPersistent && !destinations.every(([, queue]) => host.isQuorum(queue)))
      host.habits.hasTransientOutput = true;
    const call: Call = {
      ...{ instance, channel: PUBLISH, protocol: 'amqp', acks: isAnswered ? -1 : 0, isMandatory: method.mandatory },
      label: destinations.map(([destination]) => destination).join(', '),
      points: conversation.pointsOf(PUBLISH, messages, instance.service),
      alternates: alternates.map(queueNamed),
    };
    const action = channel.isOpen ? conversation.call(call) : 'pass';
    if (action instanceof Promise && !(await action.then(() => instance.isAlive))) return false;
    const isDiverted = action === 'unroutable' && alternates.length > 0;
    // The real bindings stay, so an exchange of mqlab's stands in for the alternate exchange.
    const exchange = isDiverted ? await host.provisioner.entranceTo(alternates) : undefined;
    if (!channel.isOpen) return true;
    const sent: Sent = { number: ++this.#count, envelope, events, copies: [] };
    if (action === 'disconnect') channel.reset();
    else if (action === 'error') this.#reject(sent);
    else if (action === 'unroutable' && !isDiverted) this.#return(command, method, sent);
    else if (action === 'denied')
      channel.fail(
        REPLY.accessRefused,
        `ACCESS_REFUSED - write access to exchange '${method.exchange || 'amq.default'}' refused`,
      );
    else {
      channel.toServer(withMethod(hideUserId(command), { ...method, exchange: exchange ?? method.exchange }));
      if (isDiverted) for (const event of events) Object.assign(event, { to: queueNamed(alternates[0]!) });
      this.#sent.set(++this.#forwarded, sent);
      if (!isAnswered) this.#sent.delete(this.#forwarded - UNCONFIRMED_KEPT);
      whenCommitted(channel, () => {
        if (routed.length > 0)
          conversation.onPublished?.(publicationOf(method, command.content!, routed, host.topology));
        sent.copies = isDiverted
          ? host.queues.divert(messages, destinations, alternates, envelope, instance)
          : destinations.flatMap((each) => host.queues.store(messages, each, envelope, instance));
        for (const message of messages) message.outputAtMs = conversation.now();
      });
      if (action === 'drop-response') channel.reset();
    }
    return true;
  }

  onConfirm(method: MethodOf<'basic.ack' | 'basic.nack'>): void {
    const { deliveryTag, multiple, name } = method;
    for (const number of multiple ? [...this.#sent.keys()].filter((each) => each <= deliveryTag) : [deliveryTag]) {
      const sent = this.#sent.get(number);
      if (sent === undefined) continue;
      this.#sent.delete(number);
      if (name === 'basic.nack') this.#withdraw(sent, OUTCOMES.nacked);
      else this.#answer(sent, OUTCOMES.confirmed, false);
      if (number !== deliveryTag && this.#sent.has(deliveryTag)) continue;
      this.#confirm({ ...method, deliveryTag: sent.number });
    }
  }

  onReturn(command: Command, method: MethodOf<'basic.return'>): void {
    const { text } = this.#channel.host.envelopeOf(method, command.content!);
    const sent = [...this.#sent.values()].findLast(({ envelope }) => envelope.text === text);
    if (sent !== undefined) this.#withdraw(sent, OUTCOMES.returned);
  }

  onTransactionEnd(isCommitted: boolean): void {
    if (isCommitted) for (const sent of this.#sent.values()) this.#answer(sent, 'tx.commit-ok', false);
    this.#sent.clear();
  }

  /** RabbitMQ has closed the channel because of a message, and has ignored those after it. */
  onError(text: string): void {
    const all = [...this.#sent.values()];
    const named = all.findIndex(({ envelope }) => text.includes(`'${envelope.exchange || 'amq.default'}'`));
    for (const sent of all.slice(named)) this.#withdraw(sent, text.split(' ')[0]!);
  }

  #reject(sent: Sent): void {
    const channel = this.#channel;
    if (channel.transaction !== undefined)
      channel.fail(REPLY.preconditionFailed, 'PRECONDITION_FAILED - partial tx completion');
    if (!this.#hasConfirms) return;
    this.#answer(sent, OUTCOMES.nacked, true);
    this.#confirm({ name: 'basic.nack', deliveryTag: sent.number, multiple: false, requeue: false });
  }

  /** RabbitMQ confirms a message that no queue gets. */
  #return(command: Command, { exchange, routingKey, mandatory }: MethodOf<'basic.publish'>, sent: Sent): void {
    const channel = this.#channel;
    const method = { name: 'basic.return', code: REPLY.noRoute, text: 'NO_ROUTE', exchange, routingKey } as const;
    if (mandatory) channel.toClient(withMethod(command, method));
    if (mandatory || this.#hasConfirms) this.#answer(sent, OUTCOMES[mandatory ? 'returned' : 'confirmed'], mandatory);
    if (this.#hasConfirms) this.#confirm({ name: 'basic.ack', deliveryTag: sent.number, multiple: false });
  }

  #confirm(method: MethodOf<'basic.ack' | 'basic.nack'>): void {
    const channel = this.#channel;
    const { confirmDelay } = channel.conversation;
    const send = (): void => channel.toClient([methodFrame(channel.number, method)]);
    if (confirmDelay === undefined) send();
    else void confirmDelay.then(() => channel.isOpen && send());
  }

  #withdraw(sent: Sent, outcome: string): void {
    this.#channel.host.queues.withdraw(sent.envelope, sent.copies);
    this.#answer(sent, outcome, true);
  }

  #answer({ events }: Sent, outcome: string, isError: boolean): void {
    const respondedAtMs = this.#channel.conversation.now();
    for (const event of events) if (!event.isError) Object.assign(event, { outcome, isError, respondedAtMs });
  }
}
