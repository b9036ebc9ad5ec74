/** Decides which fault a violation is due to. It can show up in a later run than the one that caused it. */

import { definitionOf, pluginOf } from '../faults/list.ts';
import { hasFailed } from '../judge/disturbances.ts';
import { overwrittenIn } from '../judge/erasure.ts';
import { isCall } from '../judge/failed-calls.ts';
import { withOrigin } from '../judge/origin.ts';
import type { Sighting } from '../judge/sightings.ts';
import type { Fault } from '../plan/fault.ts';
import type { Run } from '../run/run.ts';
import type { Confirmed } from './repeat.ts';

/** @param origin The run that left the message unfinished, if there is one. */
export function tracedTo(origin: Run | undefined, run: Run, seen: Sighting): Pick<Confirmed, 'run' | 'sighting'> {
  const sighting = withOrigin(seen, origin?.history);
  if (origin === undefined || sighting === seen || seen.kind !== 'duplicated') return { run, sighting };
  const isHit = origin.history.filter(isCall).some((call) => call.ids.includes(seen.id) && hasFailed(call));
  return { run: isHit ? origin : run, sighting };
}

/** The fault of the run whose message it concerns is tried first. */
export function suspectsOf(
  { run: { fault, batch, hasFired }, sighting }: Confirmed,
  previous: Run | undefined,
): Fault[] {
  const { kind, ids } = sighting;
  if (fault.during !== undefined) return [fault, fault.during];
  const affected = new Set(ids);
  const isOwn =
    hasFired && (batch.some(({ id }) => affected.has(id)) || overwrittenIn(sighting.history).has(sighting.id));
  // Without a loss, the long wait for a commit added nothing.
  const withoutWait = definitionOf(fault.kind)?.withoutWait;
  if (isOwn && withoutWait !== undefined && kind !== 'lost') return [{ ...fault, kind: withoutWait }, fault];
  if (previous === undefined || pluginOf(previous.fault.kind).phase === 'last' || (isOwn && kind !== 'stuck'))
    return [fault];
  return isOwn ? [fault, previous.fault] : [previous.fault, fault];
}
