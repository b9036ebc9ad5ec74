/** Words the broker's events in Kafka's terms, for a story. */
import type { BrokerEvent } from '../../judge/history.ts';

interface Context {
  readonly process: string;
  /** The process had ended when the broker handled its request. */
  readonly hasEnded: boolean;
  /** Several groups read one topic. */
  readonly hasGroups: boolean;
}

/** Returns a sentence, and a label for the diagram. */
export function kafkaStepOf(event: BrokerEvent, { process, hasEnded, hasGroups }: Context): [string, string] {
  const { lane, records } = event;
  const ids = [...new Set(records.map(({ id }) => id))].join(' and ');
  const offsets = `offset${records.length === 1 ? '' : 's'} ${records.map(({ position }) => position).join(', ')}`;
  switch (event.type) {
    case 'stored':
      return [`${ids} was written to ${lane} again, at ${offsets}.`, `${ids} stored again`];
    case 'delivered':
      return [`${process} fetched ${ids} from ${lane} (${offsets}).`, `fetch ${ids}`];
    case 'resumed':
      return [`${process} resumed ${lane} at offset ${event.position}.`, `resume at offset ${event.position}`];
    case 'acknowledged': {
      const what = `offset ${event.offset} of ${lane}${hasGroups ? ` for group ${event.group}` : ''}`;
      const text = hasEnded ? `The broker stored its commit of ${what}.` : `${process} committed ${what}.`;
      return [text, `commit ${event.offset}`];
    }
  }
}
