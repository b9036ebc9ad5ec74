/** Decides what the sightings of each run amount to: a violation, a warning or a false alarm. */

import { pluginOf } from '../faults/list.ts';
import type { Search } from '../faults/profile.ts';
import { causeOf } from '../judge/cause.ts';
import { deviationsOf, type Finding } from '../judge/verdict.ts';
import { counted } from '../rig/effect-source.ts';
import type { Message } from '../rig/messages.ts';
import { isHeld, isMissing, type Readings, readEffects } from '../rig/readings.ts';
import { HANDLER_SILENCE_MS, READ_INTERVAL_MS_MAX } from '../timing.ts';
import { caseOf } from './case.ts';
import { type Confirmed, confirm, isStillLost } from './confirm.ts';
import { isDoubtful, refute, withdraw } from './doubts.ts';
import { type Fault, faultName } from './fault.ts';
import { historyOf, isAbsence, promisesOf, sightingsOf } from './judge.ts';
import { type Run, startOver, UnreadableError } from './run.ts';
import { shrink } from './shrink.ts';

export class Examiner {
  /** By kind of violation, and with `--all` by its cause too. */
  readonly found = new Map<string, Confirmed>();
  /** The runs whose violations are only warnings. */
  readonly warned: Confirmed[] = [];
  /** By the name of a fault, if it did not pass. */
  readonly outcomes = new Map<string, 'fail' | 'warning'>();
  /** One example of each way in which an effect differed from exactly once. */
  readonly deviations = new Map<string, Finding>();
  /** Messages before this position in `feed.sent` have been examined. */
  since = 0;
  /** How long the final reads waited for messages that were held. */
  lateMs = 0;
  readonly #search: Search;
  readonly #report: (text: string) => void;
  /** The messages that were missing when their run ended. */
  readonly #pending = new Map<Message, Run>();
  #previous: Run | undefined;

  constructor(search: Search, report: (text: string) => void) {
    this.#search = search;
    this.#report = report;
  }

  /** Returns true if the search is over. Faults would only repeat a violation that needs none. */
  async examineBaseline(first: Run): Promise<boolean> {
    this.since = this.#search.feed.sent.indexOf(first.batch[0]!);
    const [sighting] = first.sightings;
    if (sighting !== undefined && causeOf(caseOf(this.#search, first, sighting)) === 'offset-reset') {
      this.found.set(sighting.kind, { run: first, sighting, reproduced: 0, attempts: 0 });
      this.since = this.#search.feed.sent.length;
      return !this.#search.rig.settings.all;
    }
    const isOver = await this.examine(first, false);
    return (
      isOver || [...this.found.values()].some(({ sighting, reproduced }) => sighting.kind === 'stuck' && reproduced > 0)
    );
  }

  /** Returns true if the search is over. */
  async examine(result: Run, isWarning: boolean): Promise<boolean> {
    const { rig, profile } = this.#search;
    const previous = this.#previous;
    this.#previous = result;
    const { readings, skipped, stuck } = result.settled;
    for (const message of result.batch) {
      if (isMissing(message, readings, rig, false) && !skipped.includes(message) && !stuck.includes(message))
        this.#pending.set(message, result);
    }
    const risks = ['stuck', ...(pluginOf(result.fault.kind).risks ?? [])];
    const risk = isWarning ? result.sightings.find((each) => isAbsence(each) || risks.includes(each.kind)) : undefined;
    if (risk !== undefined) {
      this.warned.push({ run: result, sighting: risk, reproduced: 0, attempts: 0 });
      this.outcomes.set(faultName(result.fault), 'warning');
      for (const message of result.batch) this.#pending.delete(message);
      await this.#moveOn();
      return false;
    }
    const isLate = result.sightings.slice(0, 1).some(isAbsence) && !(await isStillLost(this.#search, result));
    if (isLate) profile.lossGraceMs = Math.max(profile.lossGraceMs, 0.5 * profile.stuckMs);
    const deviations = deviationsOf(result.history, promisesOf(rig)).filter(({ kind }) => !(isLate && kind === 'lost'));
    for (const each of deviations) this.deviations.set(`${each.kind} ${each.effect}`, each);
    if (isLate && result.sightings.length === 1) await startOver(this.#search);
    return this.#pursueAll({ ...result, sightings: result.sightings.slice(Number(isLate)) }, previous);
  }

  /** Waits for what may still be held, and judges everything once more. Returns true if the search is over. */
  async finalRead(): Promise<boolean> {
    const { rig, feed } = this.#search;
    if (this.#previous === undefined || this.#search.profile.isBlocked) return false;
    const readings = await this.#awaitPending();
    const missing = [...this.#pending].filter(
      ([message]) => isMissing(message, readings, rig, false) && isDeclared(message, this.#search),
    );
    this.#pending.clear();
    const run = missing[0]?.[1] ?? this.#previous;
    const skipped = missing.filter(([, own]) => own === run).map(([message]) => message);
    const settled = { ...run.settled, readings, skipped, stuck: [] };
    const events = run.history.filter(({ type }) => type !== 'read' && type !== 'stall' && type !== 'concurrency');
    const history = historyOf(rig, [...new Set([...feed.sent.slice(this.since), ...skipped])], settled, events);
    return this.#pursueAll({ ...run, history, settled, sightings: sightingsOf(history, promisesOf(rig)) }, undefined);
  }

  /** A timeout that has not been repeated proves nothing. Returns the faults after which it was seen. */
  dropUnconfirmed(): Fault[] {
    const stalls = [...this.found].filter(([, each]) => each.sighting.kind === 'stuck' && each.reproduced === 0);
    for (const [key] of stalls) this.found.delete(key);
    return stalls.map(([, { run }]) => run.fault);
  }

  async #moveOn(): Promise<void> {
    this.since = this.#search.feed.sent.length;
    await startOver(this.#search);
  }

  /** The service is left alone meanwhile, because a restart would reset its timers. */
  async #awaitPending(): Promise<Readings> {
    const { rig } = this.#search;
    const { lateTimeoutMs, stuckTimeoutMs } = rig.settings;
    const beganMs = rig.now();
    for (let isFirst = true; ; isFirst = false) {
      const readings = await readEffects(rig).catch((error: Error) => {
        throw new UnreadableError(error.message);
      });
      const missing = [...this.#pending.keys()].filter(
        (each) => isMissing(each, readings, rig, false) && isDeclared(each, this.#search),
      );
      const readyAtMs = Math.min(beganMs, Math.max(...rig.running.map(({ readyAtMs }) => readyAtMs ?? beganMs)));
      const isAwaited = (message: Message): boolean => {
        const msMax = isHeld(message, readings, rig) ? lateTimeoutMs : Math.min(lateTimeoutMs, 0.3 * stuckTimeoutMs);
        const leftAloneAtMs = Math.max(readyAtMs, Math.min(beganMs, message.seenAtMs));
        const lastStepEndsAtMs = Math.min(message.seenAtMs + HANDLER_SILENCE_MS, beganMs + lateTimeoutMs);
        return rig.now() < Math.max(leftAloneAtMs + msMax, lastStepEndsAtMs);
      };
      if (!missing.some(isAwaited)) {
        const waitedMs = missing.length > 0 ? rig.now() - readyAtMs : isFirst ? 0 : rig.now() - beganMs;
        this.lateMs = Math.max(this.lateMs, waitedMs);
        return readings;
      }
      if (isFirst)
        this.#report(`waiting up to ${lateTimeoutMs / 1000} s for ${counted(missing.length, 'late message')}`);
      await rig.supervise();
      await rig.wait(READ_INTERVAL_MS_MAX);
    }
  }

  /** Returns true if the search is over. */
  async #pursueAll(run: Run, previous: Run | undefined): Promise<boolean> {
    const search = this.#search;
    for (const sighting of run.sightings) {
      const isInDoubt = isDoubtful(search, sighting);
      if (isInDoubt && (await refute(search, run.fault, sighting))) continue;
      if (await this.#pursue({ run, sighting, reproduced: 0, attempts: 0 }, previous)) return true;
      if (!search.rig.settings.all && !isInDoubt) break;
    }
    if (run.sightings.length > 0) await this.#moveOn();
    return false;
  }

  /** Repeats a sighting, unless its cause is known. Returns true if the search is over. */
  async #pursue(first: Confirmed, previous: Run | undefined): Promise<boolean> {
    const search = this.#search;
    const { all } = search.rig.settings;
    const keyOf = ({ run, sighting }: Confirmed): string =>
      all ? `${sighting.kind} ${causeOf(caseOf(search, run, sighting))}` : sighting.kind;
    const key = keyOf(first);
    const earlier = this.found.get(key);
    if (all && earlier !== undefined && earlier.reproduced > 0) {
      this.outcomes.set(faultName(first.run.fault), 'fail');
      return false;
    }
    const keep = (confirmed: Confirmed): void => {
      this.found.set(key, confirmed);
      const { fault } = confirmed.run;
      this.#report(`${first.sighting.kind}: repeating ${fault.kind === 'none' ? 'without a fault' : faultName(fault)}`);
    };
    keep(first);
    let confirmed = first;
    for (const suspect of suspectsOf(first, previous)) {
      confirmed = await (suspect.plan ? shrink : confirm)(search, confirmed, suspect, keep);
      if (confirmed.reproduced > 0) break;
    }
    const isRefuted = confirmed.reproduced === 0 && isDoubtful(search, first.sighting);
    const isFalseAlarm = isRefuted || (await this.#isFalseAlarm(first, confirmed));
    // The smallest run may show a cause that is already known.
    const isKnown = keyOf(confirmed) !== key && (this.found.get(keyOf(confirmed))?.reproduced ?? 0) > 0;
    if (isFalseAlarm || isKnown) {
      if (earlier === undefined) this.found.delete(key);
      else this.found.set(key, earlier);
    }
    if (isRefuted) withdraw(search, first.sighting.findings);
    if (!isFalseAlarm) this.outcomes.set(faultName(confirmed.run.fault), 'fail');
    return !isFalseAlarm && confirmed.reproduced > 0 && !all;
  }

  async #isFalseAlarm({ run, sighting }: Confirmed, { reproduced }: Confirmed): Promise<boolean> {
    const { rig, profile } = this.#search;
    const { skipped } = run.settled;
    const after = `after ${faultName(run.fault)}`;
    if (sighting.kind === 'stuck' && reproduced === 0) {
      // A client's backoff can exceed the timeout once.
      profile.warnings.push({
        kind: 'stall',
        text: `The service stalled once ${after}. This did not repeat.`,
        fix: 'If its backoff is that long on purpose, raise --stuck-timeout.',
      });
      return true;
    }
    if (sighting.kind !== 'lost' || sighting.finding.isAnonymous) return false;
    if (skipped.length === 0) {
      if (reproduced > 0) return false;
      // A connection that an earlier fault broke can fail in a later run.
      const text = `${sighting.id} was dead-lettered ${after}, although no call for it was seen to fail. This did not repeat.`;
      profile.warnings.push({
        kind: 'dead-letter',
        text,
        fix: 'Validate pooled connections, and retry a call before you give up on its message.',
      });
      return true;
    }
    const readings = await readEffects(rig).catch(() => run.settled.readings);
    // `--reset` has cleared the effects if the service got stuck meanwhile.
    if (skipped.some((message) => isMissing(message, readings, rig))) return false;
    profile.lossGraceMs = 0.9 * profile.stuckMs;
    return true;
  }
}

/** A message that is still uncommitted would be delivered again. */
function isDeclared(message: Message, { rig: { conversation } }: Search): boolean {
  const inputs = message.places.filter(({ topic }) => conversation.offsets.inputs.has(topic));
  return inputs.every((place) => conversation.offsets.isPast(place));
}

/** A violation can show up one run late. The fault of the run whose message it concerns is tried first. */
function suspectsOf({ run: { fault, batch, hasFired }, sighting }: Confirmed, previous: Run | undefined): Fault[] {
  const { kind, ids } = sighting;
  const isOwn = hasFired && batch.some(({ id }) => ids.includes(id));
  // Without a loss, the long wait for a commit added nothing.
  if (isOwn && fault.kind === 'hold-then-kill' && kind !== 'lost') return [{ ...fault, kind: 'kill-before' }, fault];
  if (previous === undefined || pluginOf(previous.fault.kind).phase === 'last' || (isOwn && kind !== 'stuck'))
    return [fault];
  return isOwn ? [fault, previous.fault] : [previous.fault, fault];
}
