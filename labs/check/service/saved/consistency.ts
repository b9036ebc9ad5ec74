/**
 * What the parts of a history say about each other. In one without a digest, only that shows that a part is missing.
 *
 * Invariant: every rule holds for whatever a check saves, whichever verdict it had.
 */

import { SENTENCES } from '../faults/list.ts';
import { concluded, effectFindingsIn, isAlike, readingsIn } from '../judge/deviations.ts';
import { eventsOf, type FaultEvent, type History, type Read, scenarioOf } from '../judge/history.ts';
import { sightingsIn, weigh } from '../judge/sightings.ts';
import { lacksEffect, tallyOf } from '../judge/tally.ts';
import { phraseOf } from '../phrases/phrases.ts';
import type { SavedHistory, SavedRun } from './saved-history.ts';

/** Release f02b1aa8 recorded no further traffic in a run of this length. */
const TRUNCATED_EVENTS = 50_000;

/**
 * Returns the path of the first part that contradicts another, and the contradiction.
 *
 * @param keepsFindings Each violation that the check found must still be there.
 */
export function flawOfContent(saved: SavedHistory, keepsFindings: boolean): readonly [string, string] | undefined {
  if (saved.runs.length === 0 && saved.gap === null) return ['runs', 'There is no run, and no reason for that'];
  for (const [at, run] of saved.runs.entries()) {
    const flaw = flawOfRun(run);
    if (flaw !== undefined) return [`runs.${at}.events`, flaw];
  }
  return flawOfSummary(saved) ?? (keepsFindings ? flawOfFindings(saved) : undefined);
}

/** A summary that lacks an effect or a deviation would give a pass under a stricter guarantee. */
function flawOfSummary({ summary, runs }: SavedHistory): readonly [string, string] | undefined {
  const readings = runs.flatMap(({ events }) => eventsOf(events, 'read'));
  const shown = runs.flatMap(({ deviations = [] }) => deviations);
  if (summary === undefined)
    return shown.length > 0 || readings.some(({ setAside }) => setAside) ? ['summary', 'It is missing'] : undefined;
  const listed = [...summary.effects, ...summary.setAside, ...summary.unjudged].map(({ name }) => name);
  const unlisted = readings.flatMap(({ effects }) => effects).find(({ name }) => !listed.includes(name));
  if (unlisted !== undefined) return ['summary.effects', `${unlisted.name} is missing`];
  // The repeats of a violation are not summarized, and a later read may have refuted a loss.
  const duplicates = runs
    .flatMap(({ events, repeats }) => (repeats ? [] : effectFindingsIn(concluded(events))))
    .filter(({ kind }) => kind === 'duplicated');
  const missing = [...shown, ...duplicates].find((each) => !summary.deviations.some(isAlike(each)));
  return missing && ['summary.deviations', `A run shows "${missing.kind}" in ${missing.effect}, which is missing`];
}

function flawOfRun({ events, repeats }: SavedRun): string | undefined {
  const reads = eventsOf(events, 'read');
  // A run ends with one read of all of its messages. The others belong to waits.
  const whole = reads.find(({ wait }) => wait === undefined);
  if (whole === undefined || eventsOf(events, 'scenario').length === 0) return 'Expected a read and a scenario';
  const isBaseline = scenarioOf(events).fault.name === 'none';
  // The baseline reads before it has learned the effects. A read after other runs leaves out the totals.
  const judged = isBaseline ? [whole] : reads.filter(({ wait }) => wait?.kind !== 'again');
  if (judged.some(({ effects }) => effects.length === 0) && !(isBaseline && repeats?.kind === 'stuck'))
    return 'A read has no effects';
  if (reads.some(hasFiredIn) && whole.messages.length === 0) return 'A read has no messages';
  return reads.map(flawOfRead).find(Boolean) ?? flawOfTraffic(events, whole) ?? flawOfFaults(events);
}

function hasFiredIn({ wait }: Read): boolean {
  return wait?.kind === 'batch' && wait.fault?.hasFired === true && wait.ids.length > 0;
}

function flawOfRead(read: Read): string | undefined {
  const { messages, wait } = read;
  const ids = new Set(messages.map(({ id }) => id));
  if (ids.size < messages.length) return 'A read lists a message twice';
  if (ids.size === 0 && hasFiredIn(read)) return 'A read has no messages';
  const applied = readingsIn([read]).flatMap((each) => (each.kind === 'total' ? [] : Object.keys(each.byId)));
  // If a fault is skipped, a part of its batch may never be sent.
  const awaited = wait?.kind === 'batch' ? [] : wait?.ids;
  const unknown = [...applied, ...(awaited ?? [])].find((id) => !ids.has(id));
  if (unknown !== undefined) return `The message ${unknown} is missing from a read`;
  // A read records the writes of each message that lacks an effect.
  const tally = tallyOf(read);
  const stripped = messages.find((each) => each.writes === undefined && lacksEffect(each, tally));
  return stripped && `A read says that ${stripped.id} has its effects, but does not list them`;
}

function flawOfTraffic(events: History, { messages }: Read): string | undefined {
  const given = messages.find(({ isEarlier, isAcknowledged }) => !isEarlier && isAcknowledged);
  const isRecorded = events.length >= TRUNCATED_EVENTS || events.some(({ type }) => ['stored', 'send'].includes(type));
  return given === undefined || isRecorded ? undefined : `No event shows that ${given.id} was sent`;
}

/** The phrase of a fact is the only definition of its fields. */
function flawOfFaults(events: History): string | undefined {
  const isIncomplete = ({ fact, text }: FaultEvent): boolean => {
    try {
      const [sentence = ''] = (fact && phraseOf(fact, { who: '', broker: '', name: String }, 'en', SENTENCES)) ?? [];
      return /undefined|\[object /.test(sentence) && !/undefined|\[object /.test(text);
    } catch {
      return true;
    }
  };
  const fault = eventsOf(events, 'fault').find(isIncomplete);
  return fault && `The fact of the fault "${fault.label}" is incomplete`;
}

function flawOfFindings({ runs, warnings, accepted, gap }: SavedHistory): readonly [string, string] | undefined {
  // A sighting that did not repeat leaves a warning, unless the search ended first.
  const isExplained = runs.some(({ repeats }) => repeats) || warnings.length > 0 || accepted || gap !== null;
  for (const [at, { events, repeats }] of runs.entries()) {
    if (repeats === undefined && isExplained) continue;
    const sightings = sightingsIn(events);
    const { failures } = weigh(sightings);
    if (repeats === undefined) {
      if (failures.length > 0) return [`runs.${at}`, `It shows "${failures[0]!.kind}", but no run has the repeats`];
    } else if (!(repeats.reproduced > 0 ? failures : sightings).some(({ kind }) => kind === repeats.kind))
      return [`runs.${at}`, `It was saved because it showed "${repeats.kind}", but the evidence is missing`];
  }
  return undefined;
}
