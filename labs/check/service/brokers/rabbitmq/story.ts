/** Words the broker's events in RabbitMQ's terms, for a story. */
import type { ListedBroker } from '../listed.ts';
import { EN } from './story.en.ts';
import { ZH } from './story.zh.ts';

export const stepOf: ListedBroker['stepOf'] = (event, { who }, lang) => {
  const words = { en: EN, zh: ZH }[lang];
  if (event.type === 'published') return words.published(who, event.ids, event.to, event.outcome);
  const { source, records } = event;
  const ids = [...new Set(records.map(({ id }) => id))];
  switch (event.type) {
    case 'stored':
      return words.stored(ids, source);
    case 'delivered':
      return words.delivered(who, ids, source, event.isRedelivered === true);
    case 'acknowledged':
      return words.acknowledged(who, ids, event.by ?? 'ack');
    case 'moved':
      return event.reason === 'requeued' ? words.requeued(who, ids) : words.moved(ids, source, event.reason, event.to);
    case 'resumed':
      return undefined;
  }
};
