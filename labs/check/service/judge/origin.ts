/** A loss or a relay's duplicate may appear in a later run. Its story then needs the run that sent the message. */
import { type Event, eventsOf, type History, slotsOf } from './history.ts';
import { type Sighting, sightingsIn } from './sightings.ts';

const TOLD: readonly Event['type'][] = [
  'send',
  'sent',
  'delivered',
  'request',
  'published',
  'acknowledged',
  'moved',
  'failed',
  'fault',
];

/** @param earlier The history of the run that gave the message of the sighting. */
export function withOrigin(sighting: Sighting, earlier: History | undefined): Sighting {
  const isDelivered = eventsOf(sighting.history, 'delivered').some((each) => slotsOf(each, [sighting.id]).length > 0);
  const isUntold = sighting.kind === 'lost' || (sighting.kind === 'duplicated' && !isDelivered);
  if (earlier === undefined || !isUntold || sighting.history.includes(earlier[0]!)) return sighting;
  const history = [...earlier.filter(({ type }) => TOLD.includes(type)), ...sighting.history];
  return sightingsIn(history).find(({ kind, id }) => kind === sighting.kind && id === sighting.id) ?? sighting;
}
