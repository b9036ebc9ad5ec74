/** Follows the messages that lack an effect when their run ends, and gives the service undisturbed time for them. */

import type { Search } from '../faults/profile.ts';
import { isAccepted } from '../judge/accepted.ts';
import type { LateWait } from '../judge/context.ts';
import { eventsOf, finalReadOf } from '../judge/history.ts';
import { type Entry, idsWith, overdueIn } from '../judge/ledger.ts';
import { firstNewShortfall } from '../judge/shortfall.ts';
import { sightingsIn } from '../judge/sightings.ts';
import { isHeld, type Readings } from '../rig/readings.ts';
import { promisesUnder } from '../run/case.ts';
import { idsOf, readOf } from '../run/observe.ts';
import type { Run } from '../run/run.ts';
import { awaitDeadlines, withReads } from '../run/wait.ts';
import { firstOf } from '../text/words.ts';

export class Overdue {
  /** By id, the run that left each message unfinished. */
  readonly origins = new Map<string, Run>();
  /** The longest wait for them. */
  waitedMs = 0;
  readonly #search: Search;
  /** A service that has finished a message late gets as long again for the next ones, while the search goes on. */
  #toleratedMs = 0;

  constructor(search: Search) {
    this.#search = search;
  }

  add(run: Run): void {
    for (const id of idsWith('pending', this.#search.profile.ledger)) this.origins.set(id, this.origins.get(id) ?? run);
  }

  /** Takes the messages of repeats, and those that have been judged, out of the ledger. */
  prune(): void {
    const { profile, rig } = this.#search;
    const unjudged = [...profile.discarded].filter(({ id }) => this.origins.delete(id));
    if (unjudged.length > 0 && rig.settings.reset !== undefined)
      profile.gaps.push(
        'Some messages were not judged, because they were unfinished when mqlab ran --reset after a stall.',
      );
    profile.ledger = {
      ...profile.ledger,
      entries: new Map([...profile.ledger.entries].filter(([id]) => this.origins.has(id))),
    };
  }

  /** Those that the search must stop for, because their loss would fail the check. */
  get urgent(): Entry[] {
    return overdueIn(this.#search.profile.ledger, this.#toleratedMs).filter(({ id, stage, effects }) => {
      const origin = stage === 'held' || stage === 'committed' ? this.origins.get(id) : undefined;
      const accepted = origin && promisesUnder(origin.fault, this.#search).accepted;
      return origin !== undefined && effects.some((effect) => !isAccepted({ kind: 'lost', effect }, accepted));
    });
  }

  /**
   * Waits for their deadlines. Returns the first run that has lost a message, or else `latest`, with a read of the
   * messages from position `since` on.
   */
  async resolve(entries: readonly Entry[], latest: Run, since: number, onWaiting: () => void): Promise<Run> {
    const search = this.#search;
    const { rig, feed, profile } = search;
    const wait = { kind: 'final', ids: idsOf(entries), beganAtMs: rig.now(), limits: lateLimitsOf(search) } as const;
    const sinceMs = Math.min(rig.now(), ...entries.map((each) => each.sinceMs));
    const readings = await awaitDeadlines(search, wait, () => {
      this.waitedMs = Math.max(this.waitedMs, rig.now() - Math.max(sinceMs, rig.healedAtMs));
      onWaiting();
    });
    const lost = idsWith('lost', profile.ledger);
    if (lost.length === 0) this.#toleratedMs = Math.max(this.#toleratedMs, 2 * (rig.now() - sinceMs));
    const runs = [...new Set(lost.map((id) => this.origins.get(id)!))];
    const run = runs[firstNewShortfall(runs.map(({ history }) => history))] ?? runs[0] ?? latest;
    const own = new Set(lost.filter((id) => this.origins.get(id) === run));
    for (const id of own) this.origins.delete(id);
    const messages = feed.sent.filter(({ id }, at) => at >= since || own.has(id));
    const read = readOf(rig, messages, readings, { ...wait, ids: [...own] });
    // This read also covers runs with faults, even if it follows the baseline.
    const scenario = { ...eventsOf(run.history, 'scenario').at(-1)!, promises: promisesUnder(run.fault, search) };
    const history = [...run.history.filter(({ type }) => type !== 'concurrency'), read, scenario];
    const settled = withReads(search, { ...run.settled, readings }, [read]);
    return { ...run, history, settled, sightings: sightingsIn(history) };
  }

  /** States the gap if the check ends while the service still holds the retries of some messages. */
  close(): void {
    const { rig, profile } = this.#search;
    const held = idsOf([...profile.ledger.entries.values()].filter(({ stage }) => stage === 'rescheduled'));
    if (held.length > 0)
      profile.gaps.push(
        `The retry of ${firstOf(held)}: ${rig.settings.service} published the message again, and had not processed that ` +
          `copy after ${rig.settings.lateTimeoutMs / 1000} s. Shorten its retry delay for the check, or set --late-timeout above it.`,
      );
    this.origins.clear();
    this.prune();
  }
}

export function lateLimitsOf({ rig: { settings, routine } }: Search): LateWait['limits'] {
  const { stuckTimeoutMs, lateTimeout, lateTimeoutMs: lateMs, send } = settings;
  const usualMs = stuckTimeoutMs * (routine.isDeferred && send !== undefined ? 0.6 : 0.3);
  // A user who sets the timeout knows of a delay.
  return { lateMs, graceMs: lateTimeout === undefined ? usualMs : lateMs };
}

/**
 * A service may do its work long after it has committed, where mqlab cannot see it, as with an inbox in a file. Leaves
 * the service alone for long enough, and returns the run with a later read.
 */
export async function awaitLost(search: Search, run: Run): Promise<Run> {
  const ids = idsOf(run.settled.skipped);
  const wait = { kind: 'again', ids, beganAtMs: search.rig.now(), limits: lateLimitsOf(search) } as const;
  return ids.length === 0 ? run : reread(search, run, await awaitDeadlines(search, wait));
}

/** The same for a repeat, which gets only the time that the retries of the service have been seen to take. */
export async function awaitRetries(search: Search, run: Run): Promise<Run> {
  const { rig, feed, profile } = search;
  const { skipped, readings } = run.settled;
  if (!skipped.some((each) => each.forwardedTo.size > 0 || isHeld(each, readings, rig))) return run;
  const delays = feed.sent.map(({ hasFailedCall, declaredAtMs, writes, outputAtMs }) => {
    const resumed = [...writes.map(({ atMs }) => atMs), outputAtMs ?? 0].filter((atMs) => atMs > declaredAtMs!);
    return hasFailedCall && declaredAtMs !== null && resumed.length > 0 ? Math.min(...resumed) - declaredAtMs : 0;
  });
  const graceMs = Math.min(rig.settings.lateTimeoutMs, 1.2 * delays.reduce((a, b) => Math.max(a, b), 0));
  if (graceMs < profile.lossGraceMs) return run;
  const limits = { graceMs, lateMs: graceMs };
  return reread(
    search,
    run,
    await awaitDeadlines(search, { kind: 'again', ids: idsOf(skipped), beganAtMs: rig.now(), limits }),
  );
}

/** Appends a read to the history of a run, and judges it again. */
export function reread(search: Search, run: Run, readings: Readings): Run {
  const messages = finalReadOf(run.history).messages.map(({ id }) => search.rig.conversation.messages.get(id)!);
  const read = readOf(search.rig, messages, readings, { kind: 'again', ids: idsOf(run.settled.skipped) });
  const history = [...run.history, read];
  const settled = withReads(search, { ...run.settled, readings }, eventsOf(history, 'read'));
  return { ...run, history, settled, sightings: sightingsIn(history) };
}
