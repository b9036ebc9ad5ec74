/** Judges a run again after what is expected of its messages has changed. */

import type { Search } from '../../faults/profile.ts';
import { concluded, effectFindingsIn } from '../../judge/deviations.ts';
import { eventsOf, finalReadOf, type Read } from '../../judge/history.ts';
import { afterRead } from '../../judge/ledger.ts';
import { sightingsFrom, sightingsIn } from '../../judge/sightings.ts';
import { readEffects, unreadable } from '../../rig/readings.ts';
import { hasDecisions } from '../../run/marks.ts';
import { idsOf, readOf } from '../../run/observe.ts';
import type { Run } from '../../run/run.ts';
import { withReads } from '../../run/wait.ts';
import { Control, StaleReferenceError } from './control.ts';
import { agedIn, learnOutcomes } from './learn.ts';

/**
 * Call it when the run has ended. The function that it returns appends a read to the run. In that read, the sums count
 * from where they did in the run, so a control or a repeat hides no damage.
 */
export function judgeLater(search: Search, run: Run): () => Promise<Run> {
  const { rig, feed, profile } = search;
  const [restore, sent, discarded] = [rig.totals.save(), feed.sent.length, profile.discarded.size];
  const states = new Map(finalReadOf(run.history).messages.map((each) => [each.id, each]));
  return async () => {
    const hasSums = profile.discarded.size === discarded;
    if (hasSums) restore(feed.sent.slice(sent));
    const all = await readEffects(rig).catch(unreadable);
    const readings = hasSums ? all : new Map(all);
    const messages = feed.sent.filter(
      (each, at) => (states.has(each.id) || at >= sent) && !profile.discarded.has(each),
    );
    const read = readOf(rig, messages, readings, { kind: 'again', ids: idsOf(run.settled.skipped) });
    const isEarlier = (id: string): boolean => states.get(id)?.isEarlier ?? true;
    const own: Read = { ...read, messages: read.messages.map((each) => ({ ...each, isEarlier: isEarlier(each.id) })) };
    const history = [...run.history, own];
    profile.ledger = afterRead(profile.ledger, own);
    const settled = withReads(search, { ...run.settled, readings }, eventsOf(history, 'read'));
    return { ...run, history, settled, sightings: sightingsIn(history) };
  };
}

/**
 * If messages of a run have marks in place of their effects, the control comes before any wait for those effects. A rule
 * that depends on the time may have ended by then. Returns the run, judged by what the control has shown.
 */
export async function afterEarlyControl(search: Search, first: Run): Promise<Run> {
  const judgeAgain = judgeLater(search, first);
  const mayLearn = first.settled.stuck.length === 0 && !search.rig.settings.isBrief;
  const hasAged = mayLearn && (await learnOutcomes(search.rig, await agedIn(search, first), 'fault'));
  let run =
    hasAged && (first.sightings.length > 0 || search.profile.ledger.entries.size > 0) ? await judgeAgain() : first;
  while (run.settled.stuck.length === 0 && (await hasDecisions(search.rig, run.batch, run.settled.readings))) {
    const findings = effectFindingsIn(concluded(run.history)).filter(({ kind }) => kind === 'lost');
    const [sighting] = sightingsFrom(findings, run.history);
    if (sighting === undefined) break;
    const control = new Control(search, run, sighting);
    const isStale = await hasChangedReference(control.inspect().then(() => control.once()));
    run = await judgeAgain();
    if (!isStale) break;
  }
  return run;
}

async function hasChangedReference(work: Promise<void>): Promise<boolean> {
  return work.then(
    () => false,
    (error: unknown) => error instanceof StaleReferenceError || Promise.reject(error),
  );
}
