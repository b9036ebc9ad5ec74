/**
 * Lets one poll return the records of several leaders, as Java's does when it reads all sockets that are ready. The
 * simulator would deliver each response as an event of its own, and the first would end the poll.
 */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';
import { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import type { TapListener } from '../../faults/wire-tap.ts';

/** Above the time in which a consumer connects to its other leaders. */
const GATHER_MS = 20;

/** Holds a Fetch response, and passes it together with those that follow soon. */
export function fetchGatherer(clock: Clock): TapListener['onFrame'] {
  let gathered: Promise<void> | undefined;
  return ({ way, apiKey }) => {
    if (way !== 'response' || apiKey !== Fetch.key) return 'pass';
    gathered ??= sleep(clock, GATHER_MS).then(() => (gathered = undefined));
    return gathered;
  };
}
