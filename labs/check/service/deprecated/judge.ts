import { type Sighting, sightingsOf } from '../judge/sightings.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { historyOf, promisesOf } from '../run/case.ts';
import type { Settled } from '../run/wait.ts';

export type { Sighting };

/** @deprecated Judges `messages` after a `Settling`. Use the `sightings` of a run. */
export function judge(rig: Rig, messages: readonly Message[], settled: Settled, lastId?: string): Sighting[] {
  return sightingsOf(historyOf(rig, messages, settled), promisesOf(rig), lastId);
}
