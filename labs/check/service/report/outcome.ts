/** The last sentence of a story: what the final read showed. */

import { brokerNamed } from '../brokers/list.ts';
import { isLocated, overwrittenIn } from '../judge/erasure.ts';
import { brokerIn, eventsOf, finalReadOf, type History } from '../judge/history.ts';
import { ledgerOf } from '../judge/ledger.ts';
import { isAmbiguous, type Sighting } from '../judge/sightings.ts';
import { castOf } from '../rig/broker-facts.ts';
import type { Voice } from './voice.ts';

export const CRASH_LOOP_EXITS = 2;
/** The effects that an `--effects` flag selects. */
const FLAGS = new Map([
  ['effects', '--effects'],
  ['http', '--effects-http'],
  ['stdout', '--effects-stdout'],
]);

export function outcomeOf(sighting: Sighting, voice: Voice): string {
  const { kind, id, finding, history } = sighting;
  const { actual = '', expected = '', isAnonymous, overtakenBy } = finding;
  const { messages, effects } = finalReadOf(history);
  const { outcomes } = voice.phrases;
  if (kind === 'stuck') return stallOf(sighting, voice);
  if (kind === 'slow') return outcomes.slow(actual, expected);
  const effect = finding.effect!;
  const given = voice.given(effect);
  const name = given ?? effect;
  if (kind === 'aborted') return outcomes.aborted(id, placeOf(effect, voice));
  if (finding.isSplit) return outcomes.split(id, overtakenBy!, name);
  if (overtakenBy !== undefined) return outcomes.overtaken(id, overtakenBy);
  const reading = effects.find((each) => each.name === effect);
  // A sum can include the messages of other runs.
  const summed = reading?.kind === 'total' ? Object.keys(reading.amounts).length : 0;
  if (summed > finding.ids.length) return outcomes.sumOfLast(name, actual, expected, summed, kind);
  if (isAmbiguous(sighting)) return outcomes.sumOfThese(name, actual, expected, finding.ids.length, kind);
  if (isAnonymous) return outcomes.sumOfOne(name, actual, expected, id);
  const times = reading?.kind === 'total' ? 0 : (reading?.byId[id]?.times ?? 0);
  if (reading?.kind === 'value' && actual) return outcomes.value(id, name, actual, expected.replace(/^= /, ''));
  if (times > 0) {
    const isCount = Number.isInteger(times) && (FLAGS.has(effect) || given !== undefined);
    return isCount ? outcomes.repeated(id, times, given) : outcomes.amount(id, name, actual, expected);
  }
  const { deadLetter } = messages.find((each) => each.id === id) ?? {};
  if (deadLetter !== undefined) return outcomes.deadLetter(id, deadLetter);
  if (eventsOf(history, 'fault').some(({ fact }) => fact?.type === 'bad-record' && fact.id === id))
    return hasQueues(history) ? outcomes.notKeptInQueue(id) : outcomes.notKept(id);
  if (isLocated(effect) && overwrittenIn(history).has(id)) return outcomes.overwritten(id, placeOf(effect, voice));
  const present = effects.find((each) => each.kind !== 'total' && (each.byId[id]?.times ?? 0) > 0);
  if (present !== undefined) return outcomes.partial(id, placeOf(present.name, voice), placeOf(effect, voice));
  return outcomes.missing(id, given ?? (FLAGS.has(effect) ? outcomes.effects : effect));
}

function hasQueues(history: History): boolean | undefined {
  return castOf(brokerNamed(brokerIn(history))).hasQueues;
}

function placeOf(effect: string, voice: Voice): string {
  const flag = FLAGS.get(effect);
  return voice.given(effect) ?? (flag === undefined ? effect : voice.phrases.outcomes.listedBy(flag));
}

function stallOf({ id, history }: Sighting, { phrases: { outcomes } }: Voice): string {
  const exits = eventsOf(history, 'fault').filter(({ label }) => label === 'exit').length;
  const { idleMs, isProbe, isOvertaken } = ledgerOf(history).entries.get(id)!.stall!;
  const seconds = Math.round(idleMs / 1000);
  const { deadLetter } = finalReadOf(history).messages.find((each) => each.id === id) ?? {};
  if (exits >= CRASH_LOOP_EXITS) return outcomes.crashLoop(id, exits);
  if (deadLetter !== undefined && isProbe) return outcomes.allDeadLetters(seconds, deadLetter);
  if (isOvertaken) return outcomes.leftBehind(id, seconds);
  const last = history.findLast((each) => 'records' in each && each.records.some((record) => record.id === id));
  if (hasQueues(history) && last?.type === 'delivered') return outcomes.unsettled(id, seconds);
  return outcomes.stall(id, seconds, isProbe && history.some(({ type }) => type === 'fault'));
}
