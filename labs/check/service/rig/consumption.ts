/** Where the messages are in the broker, and which of them the service has finished. Each broker has one. */
import type { Place } from './place.ts';

export interface Placed {
  readonly id: string;
  readonly places: Place[];
}

export interface Reader {
  /** By lane, the offset of its latest Fetch request. A queue that it consumes has 0. */
  readonly positions: ReadonlyMap<string, number>;
}

export interface Consumption {
  /** The destinations that mqlab writes to. */
  readonly inputs: ReadonlySet<string>;
  /** The inputs, and the destinations through which a message passes without faults. */
  readonly pipeline: Set<string>;
  /** Whether the service has finished everything in the pipeline. */
  readonly isAllCommitted: boolean;
  /** Whether it has received everything in the pipeline. */
  isCaughtUp(readers: readonly Reader[]): boolean;
  /** Whether the broker will not deliver this copy again. */
  isPast(place: Place): boolean;
  /** The copies that the service has to finish. */
  duePlaces(message: Placed): Place[];
  /** What the broker's own routing makes of a destination. */
  roleOf(destination: string): 'retry' | 'dead-letter' | undefined;
}
