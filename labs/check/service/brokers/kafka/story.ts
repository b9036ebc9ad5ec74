/** Words the broker's events in Kafka's terms, for a story. */
import type { ListedBroker } from '../listed.ts';
import { EN } from './story.en.ts';
import { ZH } from './story.zh.ts';

export const stepOf: ListedBroker['stepOf'] = (event, { who, hasEnded, hasGroups }, lang) => {
  const words = { en: EN, zh: ZH }[lang];
  if (event.type === 'published') return words.published(who, event.ids, event.to, event.outcome);
  const { lane, records, shift = 0 } = event;
  const ids = [...new Set(records.map(({ id }) => id))];
  const offsets = records.map(({ position }) => position + shift);
  switch (event.type) {
    case 'stored':
      return words.stored(ids, lane, offsets);
    case 'delivered':
      return words.fetched(who, ids, lane, offsets);
    case 'resumed':
      return words.resumed(who, lane, event.position + shift);
    case 'moved':
      return undefined;
    case 'acknowledged': {
      const commit = [event.offset! + shift, lane, hasGroups ? event.group : undefined] as const;
      return hasEnded ? words.committedLate(...commit) : words.committed(who, ...commit);
    }
  }
};
