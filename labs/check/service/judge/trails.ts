/** Sorts the traffic of a run by message. */
import { type CallEvent, isCall } from './failed-calls.ts';
import type { Event, History, Slot } from './history.ts';

export interface Delivery extends Slot, Pick<Event, 'process' | 'atMs'> {
  /** Set if the message was below this committed offset, as the service saw it. */
  readonly committed?: number | undefined;
}

export interface Trail {
  readonly deliveries: Delivery[];
  /** The deliveries of a copy that had been delivered before in this run. */
  readonly redeliveries: Delivery[];
  readonly acknowledgements: Pick<Event, 'process' | 'atMs'>[];
  /** Empty for a message of an earlier run. */
  readonly calls: CallEvent[];
  /** The successful requests that it had had before, and got again although it was committed. */
  readonly repeats: CallEvent[];
  /** mqlab or the caller gave it more than once. */
  isSentAgain: boolean;
}

export function trailsIn(history: History): Map<string, Trail> {
  const trails = new Map<string, Trail>();
  const seen = new Set<string>();
  const isFirst = (key: string): boolean => seen.size < seen.add(key).size;
  const of = (id: string): Trail => {
    if (!trails.has(id))
      trails.set(id, {
        deliveries: [],
        redeliveries: [],
        acknowledgements: [],
        calls: [],
        repeats: [],
        isSentAgain: false,
      });
    return trails.get(id)!;
  };
  for (const event of history) {
    if (isCall(event)) for (const id of event.ids) of(id).calls.push(event);
    if (event.type === 'request' && event.outcome !== undefined && !event.isError)
      for (const id of event.repeats ?? []) of(id).repeats.push(event);
    if (event.type === 'send') of(event.id).isSentAgain ||= !isFirst(event.id);
    if (event.type === 'stored') for (const { id } of event.records) of(id).isSentAgain ||= event.isCopy === true;
    if (event.type === 'acknowledged') for (const { id } of event.records) of(id).acknowledgements.push(event);
    if (event.type !== 'delivered') continue;
    const { source, lane, process, atMs, committed = 0, shift = 0 } = event;
    for (const { id, position } of event.records) {
      const delivery = {
        source,
        lane,
        position,
        process,
        atMs,
        ...(position < committed && { committed: committed + shift }),
      };
      of(id).deliveries.push(delivery);
      if (!isFirst(`${id} ${lane} ${position}`) || event.isRedelivered) of(id).redeliveries.push(delivery);
    }
  }
  return trails;
}
