/**
 * Tries each fault in turn, and stops at the first violation that can be repeated.
 *
 * Invariants:
 * - The search is complete only if every fault has fired, or is listed as out of reach.
 * - Each run also judges the messages of earlier runs, so an effect that comes late is still seen.
 */
import type { TriedFault } from '../result.ts';
import { type Rig, TimeLimitError } from '../rig/rig.ts';
import { baseline } from './baseline.ts';
import { type Confirmed, confirm, isStillLost } from './confirm.ts';
import { enumerate } from './enumerate.ts';
import { channelOf, type Fault, faultName } from './fault.ts';
import { Feed } from './feed.ts';
import { initialProfile, type Profile, type Search } from './profile.ts';
import { isMissing, readEffects } from './readings.ts';
import { fullSizeOf, type Run, run, UnreadableError } from './run.ts';

export interface Attempted {
  readonly fault: Fault;
  outcome: TriedFault['outcome'];
  ms: number;
}

export class FaultSearch implements Search {
  readonly rig: Rig;
  readonly feed: Feed;
  readonly profile: Profile;
  readonly outOfReach: string[] = [];
  faults: Attempted[] = [];
  /** By kind of violation. */
  readonly found = new Map<string, Confirmed>();
  /** Why the search ended early. */
  interruption: string | null = null;
  /** Messages before this position in `feed.sent` have had their violations examined. */
  #since = 0;
  #previous: Run | undefined;

  constructor(rig: Rig) {
    this.rig = rig;
    this.feed = new Feed(rig);
    this.profile = initialProfile(rig.settings.stuckTimeoutMs);
  }

  get tried(): number {
    return this.faults.filter(({ outcome }) => outcome !== 'untried').length;
  }

  /** @throws CheckSetupError if the run without faults does not work. */
  async search(only?: Fault): Promise<void> {
    try {
      this.#report('running without faults');
      const first = await baseline(this);
      const { faults, outOfReach } = only === undefined ? enumerate(this) : { faults: [only], outOfReach: [] };
      this.faults = faults.map((fault) => ({ fault, outcome: 'untried', ms: 0 }));
      this.outOfReach.push(...outOfReach);
      if (await this.#examine(first)) return;
      await this.#tryAll();
    } catch (error) {
      if (error instanceof UnreadableError) this.interruption = `The effects could not be read: ${error.message}`;
      else if (error instanceof TimeLimitError) {
        // A timeout that has not been repeated proves nothing.
        if (this.found.get('stuck')?.reproduced === 0) this.found.delete('stuck');
        this.interruption = `The time limit of ${this.rig.settings.timeLimitMs / 1000} s ended the search. Raise --time-limit.`;
      } else throw error;
    }
  }

  async #tryAll(): Promise<void> {
    const total = this.faults.length;
    const unreached = new Set<string>();
    for (const attempted of [...this.faults]) {
      const { fault } = attempted;
      const isImpossible = fault.kind === 'leave' && this.profile.singleInstance !== null;
      // A point can depend on timing, so it gets a second chance.
      for (
        let tries = 0;
        tries < 2 && attempted.outcome === 'untried' && !unreached.has(fault.point) && !isImpossible;
        tries++
      ) {
        if (await this.#try(attempted)) return;
      }
      if (attempted.outcome !== 'untried') continue;
      this.faults.splice(this.faults.indexOf(attempted), 1);
      if (fault.kind === 'leave') this.outOfReach.push('leave: two instances did not share the partitions.');
      else if (!unreached.has(fault.point)) this.outOfReach.push(unreachedText(fault));
      unreached.add(fault.point);
    }
    if (this.profile.singleInstance !== null)
      this.outOfReach.push(`Two instances at once: ${this.profile.singleInstance}.`);
    if (this.tried === 0 || this.tried < total / 2) {
      this.interruption = `The service reached only ${this.tried} of ${total} fault points.`;
    }
  }

  /** Returns true if the search is over. */
  async #try(attempted: Attempted): Promise<boolean> {
    const { fault } = attempted;
    this.#report(faultName(fault));
    const beganMs = performance.now();
    const result = await run(this, fault, fullSizeOf(fault, this), this.#since);
    attempted.ms += performance.now() - beganMs;
    if (result.hasFired) attempted.outcome = 'pass';
    return this.#examine(result);
  }

  async #examine(result: Run): Promise<boolean> {
    const previous = this.#previous;
    this.#previous = result;
    const isLate = result.sightings[0]?.kind === 'lost' && !(await isStillLost(this, result));
    if (isLate) this.profile.lossGraceMs = 0.9 * this.profile.stuckMs;
    const sighting = result.sightings[isLate ? 1 : 0];
    if (sighting === undefined) return false;
    const first: Confirmed = { run: result, sighting, reproduced: 0, attempts: 0 };
    const earlier = this.found.get(sighting.kind);
    const keep = (confirmed: Confirmed): void => {
      const { fault } = confirmed.run;
      this.found.set(sighting.kind, confirmed);
      this.#report(`${sighting.kind}: repeating ${faultName(fault)}`);
    };
    keep(first);
    let confirmed = first;
    for (const suspect of suspectsOf(first, previous)) {
      confirmed = await confirm(this, confirmed, suspect, keep);
      if (confirmed.reproduced > 0) break;
    }
    this.#since = this.feed.sent.length;
    if (await this.#isFalseAlarm(result, confirmed)) {
      this.found.delete(sighting.kind);
      if (earlier !== undefined) this.found.set(sighting.kind, earlier);
      return false;
    }
    const culprit = this.faults.find(({ fault }) => faultName(fault) === faultName(confirmed.run.fault));
    if (culprit !== undefined) culprit.outcome = 'fail';
    return confirmed.reproduced > 0;
  }

  async #isFalseAlarm(first: Run, { sighting: { kind }, reproduced }: Confirmed): Promise<boolean> {
    if (kind === 'lost') {
      const readings = await readEffects(this.rig).catch(() => first.settled.readings);
      if (first.settled.skipped.some((message) => isMissing(message, readings, this.rig))) return false;
      this.profile.lossGraceMs = 0.9 * this.profile.stuckMs;
      return true;
    }
    if (kind !== 'stuck' || reproduced > 0) return false;
    // A client's backoff can exceed the timeout once.
    this.outOfReach.push(`The service stalled once after ${faultName(first.fault)}. This did not repeat.`);
    return true;
  }

  #report(text: string): void {
    this.rig.settings.onProgress?.({ tried: this.tried, total: this.faults.length, text });
  }
}

/** A violation can show up one run late. The fault of the run whose message it concerns is tried first. */
function suspectsOf({ run: { fault, batch, hasFired }, sighting }: Confirmed, previous: Run | undefined): Fault[] {
  const { kind, ids } = sighting;
  const isOwn = hasFired && batch.some(({ id }) => ids.includes(id));
  // Without a loss, the long wait for a commit added nothing.
  if (isOwn && fault.kind === 'hold-then-kill' && kind !== 'lost') return [{ ...fault, kind: 'kill-before' }, fault];
  if (previous === undefined || (isOwn && kind !== 'stuck')) return [fault];
  return isOwn ? [fault, previous.fault] : [previous.fault, fault];
}

function unreachedText({ point }: Fault): string {
  return channelOf(point) === 'OffsetCommit'
    ? 'Faults at commits: the service sent no commit within 6 s of its work.'
    : `Faults at ${point}: the service did not reach this point again.`;
}
