/** Words the broker's events in RabbitMQ's terms, for a story. */
import type { BrokerEvent } from '../../judge/history.ts';
import type { Phrases } from '../../phrases/en.ts';
import type { Phrase } from '../../phrases/parts.ts';

export function rabbitmqStepOf(event: BrokerEvent, who: string, { rabbitmq }: Phrases): Phrase {
  const { source, records } = event;
  const ids = [...new Set(records.map(({ id }) => id))];
  switch (event.type) {
    case 'stored':
      return rabbitmq.stored(ids, source);
    case 'delivered':
      return rabbitmq.delivered(who, ids, source, event.isRedelivered === true);
    case 'acknowledged':
      return rabbitmq.acknowledged(who, ids, event.by ?? 'ack');
    case 'moved':
      return event.reason === 'requeued'
        ? rabbitmq.requeued(who, ids)
        : rabbitmq.moved(ids, source, event.reason, event.to);
    case 'resumed':
      throw new Error('A queue has no position to resume at');
  }
}
