/** Where a copy of a message is in the broker, and its form in a history. A queue has the single partition 0. */
import type { Lane, Slot } from '../judge/history.ts';

export interface Place {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export function laneOf({ topic, partition }: Omit<Place, 'offset'>): Lane {
  return { source: topic, lane: `${topic}-${partition}` };
}

export function slotOf(place: Place): Slot {
  return { ...laneOf(place), position: place.offset };
}

export function placeOf({ source, lane, position }: Slot): Place {
  return { topic: source, partition: Number(lane.slice(source.length + 1)), offset: position };
}
