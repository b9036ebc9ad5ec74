/** The English sentences for what happens in RabbitMQ. `story.zh.ts` does not compile without the same entries. */
import { all } from '../../phrases/en.ts';
import type { Acknowledgement, Departure, Phrase } from '../../phrases/parts.ts';

type Ids = readonly string[];

/** What RabbitMQ did if no queue got the message, why it left the queue, and a label. */
function departureOf(reason: Exclude<Departure, 'requeued'>, ids: string, queue: string): Phrase {
  switch (reason) {
    case 'unacknowledged':
      return [`RabbitMQ requeued ${ids}, whose channel had closed.`, 'requeued'];
    case 'rejected':
      return [`RabbitMQ dropped ${ids}, because ${queue} has no dead-letter exchange.`, 'dropped'];
    case 'no-dead-letter-route':
      return [
        `RabbitMQ dropped ${ids}, because the dead-letter exchange of ${queue} routes it to no queue.`,
        'dropped',
      ];
    case 'expired':
      return [`${ids} expired in ${queue}.`, 'expired'];
    case 'delivery-limit':
      return [`${ids} reached the delivery limit of ${queue}, and was removed.`, 'delivery limit'];
    case 'overflow':
      return [`${ids} was pushed out of ${queue} by its length limit.`, 'queue full'];
    case 'removed':
      return [`RabbitMQ removed ${ids} from ${queue}.`, 'removed'];
    case 'no-queue':
      return [`${ids} was published while ${queue} did not exist.`, 'no queue'];
    case 'deleted':
      return [`RabbitMQ deleted ${queue}, with ${ids} in it.`, 'queue deleted'];
    case 'purged':
      return [`The service purged or deleted ${queue}, with ${ids} in it.`, 'purged'];
    case 'transient-queue':
      return [`The restart deleted ${queue}, with ${ids} in it.`, 'queue gone'];
    case 'transient-message': {
      const place = queue.startsWith('exchange ') ? `the durable queue bound to ${queue}` : queue;
      return [`After the restart, ${ids} was no longer in ${place}.`, 'message gone'];
    }
  }
}

export const EN = {
  stored: (ids: Ids, queue: string): Phrase => [
    `${all(ids)} was published to ${queue} again.`,
    `${all(ids)} published again`,
  ],
  delivered: (who: string, ids: Ids, queue: string, isRedelivered: boolean): Phrase => [
    `${who} got ${all(ids)} from ${queue}${isRedelivered ? ', marked as redelivered' : ''}.`,
    `${isRedelivered ? 'redeliver' : 'deliver'} ${all(ids)}`,
  ],
  acknowledged: (who: string, ids: Ids, by: Acknowledgement): Phrase =>
    ({
      ack: [`${who} acknowledged ${all(ids)}.`, `ack ${all(ids)}`],
      multiple: [`${who} acknowledged a later message with multiple=true, which covered ${all(ids)}.`, 'ack multiple'],
      auto: [`${who} uses automatic acknowledgement, so RabbitMQ deleted ${all(ids)} at once.`, 'automatic ack'],
      reject: [`${who} rejected ${all(ids)} without requeue.`, `reject ${all(ids)}`],
    })[by] as Phrase,
  requeued: (who: string, ids: Ids): Phrase => [`${who} rejected ${all(ids)} with requeue.`, `requeue ${all(ids)}`],
  /** @param to The queues that got it as a dead letter. */
  moved: (ids: Ids, queue: string, reason: Exclude<Departure, 'requeued'>, to: readonly string[]): Phrase => {
    if (to.length === 0) return departureOf(reason, all(ids), queue);
    const why = reason === 'rejected' ? '' : `${departureOf(reason, all(ids), queue)[0]} `;
    return [`${why}RabbitMQ dead-lettered ${why ? 'it' : all(ids)} to ${all(to)}.`, `to ${all(to)}`];
  },
  /** @param outcome Undefined if there was no response, and empty without publisher confirms. */
  published: (who: string, ids: Ids, to: string, outcome: string | undefined): Phrase => [
    `${who} published ${all(ids)} to ${to} (${outcome === undefined ? 'no confirm' : outcome ? `result: ${outcome}` : 'without publisher confirms'}).`,
    `publish ${all(ids)}`,
  ],
};
