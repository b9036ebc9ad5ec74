/** Words the broker's events in Kafka's terms, for a story. */
import type { BrokerEvent } from '../../judge/history.ts';
import type { Phrases } from '../../phrases/en.ts';
import type { Phrase } from '../../phrases/parts.ts';

interface Context {
  readonly who: string;
  /** The process had ended when the broker handled its request. */
  readonly hasEnded: boolean;
  /** Several groups read one topic. */
  readonly hasGroups: boolean;
}

export function kafkaStepOf(
  event: Exclude<BrokerEvent, { type: 'moved' }>,
  { who, hasEnded, hasGroups }: Context,
  { kafka }: Phrases,
): Phrase {
  const { lane, records } = event;
  const ids = [...new Set(records.map(({ id }) => id))];
  const offsets = records.map(({ position }) => position);
  switch (event.type) {
    case 'stored':
      return kafka.stored(ids, lane, offsets);
    case 'delivered':
      return kafka.fetched(who, ids, lane, offsets);
    case 'resumed':
      return kafka.resumed(who, lane, event.position);
    case 'acknowledged': {
      const commit = [event.offset!, lane, hasGroups ? event.group : undefined] as const;
      return hasEnded ? kafka.committedLate(...commit) : kafka.committed(who, ...commit);
    }
  }
}
