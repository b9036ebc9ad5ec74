/** The English sentences for what happens in RabbitMQ. `story.zh.ts` does not compile without the same entries. */
import { all } from '../../phrases/en.ts';
import type { Acknowledgement, Departure, Phrase } from '../../phrases/parts.ts';

type Ids = readonly string[];

/** What RabbitMQ did if no queue got the message, why it left the queue, and a label. */
function departureOf(reason: Exclude<Departure, 'requeued'>, ids: string, queue: string): Phrase {
  const place = queue.startsWith('exchange ') ? `the durable queue bound to ${queue}` : queue;
  const phrases: Record<typeof reason, Phrase> = {
    unacknowledged: [`RabbitMQ requeued ${ids}, whose channel had closed.`, 'requeued'],
    rejected: [`RabbitMQ dropped ${ids}, because ${queue} has no dead-letter exchange.`, 'dropped'],
    'no-dead-letter-route': [
      `RabbitMQ dropped ${ids}, because the dead-letter exchange of ${queue} routes it to no queue.`,
      'dropped',
    ],
    expired: [`${ids} expired in ${queue}.`, 'expired'],
    'delivery-limit': [`${ids} reached the delivery limit of ${queue}, and was removed.`, 'delivery limit'],
    overflow: [`${ids} was pushed out of ${queue} by its length limit.`, 'queue full'],
    removed: [`RabbitMQ removed ${ids} from ${queue}.`, 'removed'],
    'no-queue': [`${ids} was published while ${queue} did not exist.`, 'no queue'],
    deleted: [`RabbitMQ deleted ${queue}, with ${ids} in it.`, 'queue deleted'],
    purged: [`The service purged or deleted ${queue}, with ${ids} in it.`, 'purged'],
    'transient-queue': [`The restart deleted ${queue}, with ${ids} in it.`, 'queue gone'],
    'transient-message': [`After the restart, ${ids} was no longer in ${place}.`, 'message gone'],
  };
  return phrases[reason];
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
