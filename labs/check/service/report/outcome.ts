/** The last sentence of a story: what the final read showed. */

import { eventsOf, finalReadOf } from '../judge/history.ts';
import { unfinishedOf } from '../judge/progress.ts';
import { isAmbiguous, type Sighting } from '../judge/sightings.ts';

const CRASH_LOOP_EXITS = 2;
/** The names of the effects that an `--effects` flag selects. */
const LISTED = ['effects', 'http', 'stdout'];

export function outcomeOf(sighting: Sighting): string {
  const { kind, id, finding, history } = sighting;
  const { effect, actual, expected, isAnonymous, overtakenBy } = finding;
  const { messages, effects } = finalReadOf(history);
  if (kind === 'stuck') return stallOf(sighting);
  if (kind === 'slow')
    return `During the backlog, at most ${actual} requests were in flight at once. ${expected} are required.`;
  if (kind === 'aborted') return `${id} took effect in ${placeOf(effect!)}, although its transaction was aborted.`;
  if (finding.isSplit) {
    const which = id === overtakenBy ? `The messages of ${id}` : `${id} and ${overtakenBy}`;
    return `${which} have the same key, but their records are in different partitions of ${effect}. A consumer can read them out of order.`;
  }
  if (overtakenBy !== undefined)
    return `${overtakenBy} took effect before ${id}, which was sent first with the same key.`;
  const reading = effects.find(({ name }) => name === effect);
  // A sum can include the messages of other runs.
  const summed = reading?.kind === 'total' ? Object.keys(reading.amounts).length : 0;
  if (summed > finding.ids.length)
    return `${effect} changed by ${actual}. Without faults, the last ${summed} messages change it by ${expected}. A sum does not show which of them was ${kind}.`;
  if (isAmbiguous(sighting))
    return `${effect} changed by ${actual}. Without the fault, these ${finding.ids.length} messages change it by ${expected}. A sum does not show which of them was ${kind}.`;
  if (isAnonymous) return `${effect} changed by ${actual}. Without the fault, ${id} changes it by ${expected}.`;
  const times = reading?.kind === 'total' ? 0 : (reading?.byId[id]?.times ?? 0);
  if (reading?.kind === 'value' && actual)
    return `For ${id}, ${effect} ended as ${actual}. Without the fault, it is ${expected!.replace(/^= /, '')}.`;
  if (times > 0 && (!LISTED.includes(effect!) || !Number.isInteger(times)))
    return `For ${id}, ${effect} has ${actual}. Without the fault, it gets ${expected}.`;
  if (times > 0) return `${id} took effect ${times === 2 ? 'twice' : `${times} times`}.`;
  const { deadLetter } = messages.find((each) => each.id === id) ?? {};
  if (deadLetter !== undefined) return `${id} is in the dead-letter topic ${deadLetter}, and had no effect.`;
  const present = effects.find((each) => each.kind !== 'total' && (each.byId[id]?.times ?? 0) > 0);
  if (present !== undefined) return `${id} is in ${placeOf(present.name)}, but not in ${placeOf(effect!)}.`;
  return `${id} never appeared in ${LISTED.includes(effect!) ? 'the effects' : effect}.`;
}

function placeOf(name: string): string {
  return name === 'effects' ? 'what --effects lists' : LISTED.includes(name) ? `what --effects-${name} lists` : name;
}

function stallOf({ id, history }: Sighting): string {
  const exits = eventsOf(history, 'fault').filter(({ label }) => label === 'exit').length;
  const { idleMs, isProbe } = unfinishedOf(history).stuck.get(id)!;
  const seconds = Math.round(idleMs / 1000);
  const { deadLetter } = finalReadOf(history).messages.find((each) => each.id === id) ?? {};
  if (exits >= CRASH_LOOP_EXITS) return `The service exited ${exits} times and never got past ${id}.`;
  if (deadLetter !== undefined)
    return `For ${seconds} s after the fault, every new message of the partition went to ${deadLetter}.`;
  const isAfterFault = isProbe && history.some(({ type }) => type === 'fault');
  return `The service made no progress on ${id}${isAfterFault ? ', which was sent after the fault had ended,' : ''} for ${seconds} s.`;
}
