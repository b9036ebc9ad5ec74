/** A loss can show only in a later run. Its story then needs the run in which the message was given. */
import type { Event, History } from './history.ts';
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
  if (earlier === undefined || sighting.kind !== 'lost' || sighting.history.includes(earlier[0]!)) return sighting;
  const history = [...earlier.filter(({ type }) => TOLD.includes(type)), ...sighting.history];
  return sightingsIn(history).find(({ kind, id }) => kind === sighting.kind && id === sighting.id) ?? sighting;
}
