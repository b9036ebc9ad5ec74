/** Gathers the further evidence that the sightings of a run need, by later reads and repeats, and keeps the results. */

import { causeIn } from '../brokers/list.ts';
import type { Search } from '../faults/profile.ts';
import { isAccepted } from '../judge/accepted.ts';
import type { FinalWait } from '../judge/context.ts';
import { Evidence } from '../judge/evidence.ts';
import { type Event, eventsOf, finalReadOf, type History, scenarioOf } from '../judge/history.ts';
import { firstNewShortfall } from '../judge/shortfall.ts';
import {
  isAbsence,
  isMinor,
  mayBeUnreadOutput,
  mustRepeat,
  type Sighting,
  sightingsIn,
  toleratedAs,
  weigh,
} from '../judge/sightings.ts';
import { acceptedFindingsOf, type Finding } from '../judge/verdict.ts';
import { outcomeOfWait } from '../judge/waiting.ts';
import type { EarlyFinding } from '../options.ts';
import { type Fault, faultName } from '../plan/fault.ts';
import type { TriedFault, ViolationKind, Warning } from '../result.ts';
import type { Message } from '../rig/messages.ts';
import { isMissing, type Readings, readEffects } from '../rig/readings.ts';
import { judgedNames } from '../run/accounting.ts';
import { promisesUnder } from '../run/case.ts';
import { idsOf, readOf } from '../run/observe.ts';
import { type Run, startOver, UnreadableError } from '../run/run.ts';
import { withReads } from '../run/settle.ts';
import { noteRescheduled } from '../run/timers.ts';
import type { Activity } from '../symptom.ts';
import { QUICK_REPEATS_MS, READ_INTERVAL_MS_MAX, REPEATS_MS } from '../timing.ts';
import { Announcer } from './announcer.ts';
import { AvoidableDuplicates } from './avoidable.ts';
import { awaitLateEffects, type Confirmed, confirm, readAgain } from './confirm.ts';
import { isDoubtful, refute, withdraw } from './doubts.ts';
import { isPartialLoss, isSameBug, needsCopy } from './extent.ts';
import { shrink } from './shrink.ts';
import { suspectsOf, tracedTo } from './suspects.ts';

type Report = (activity: Activity, finding?: EarlyFinding) => void;

export class Examiner {
  readonly evidence: Evidence;
  /** By kind of violation, and with `--all` by its cause too. One that needs a producer's duplicate has its own key. */
  readonly found = new Map<string, Confirmed>();
  /** The runs whose violations are only warnings. */
  readonly warned: Confirmed[] = [];
  /** The evidence for each warning about something that did not repeat. */
  readonly unrepeated = new Map<Warning, Sighting>();
  readonly avoidable = new AvoidableDuplicates();
  /** By the name of a fault, if it did not pass. */
  readonly outcomes = new Map<string, TriedFault['outcome']>();
  /** One example of each kind, effect and kind of fault that was accepted, or overlooked after its kind had been found. */
  readonly excused = new Map<string, Finding & { readonly under: string }>();
  /** Messages before this position in `feed.sent` have been examined. */
  since = 0;
  /** How long the final reads waited for messages that were held. */
  lateMs = 0;
  readonly #search: Search;
  readonly #report: Report;
  readonly #announcer: Announcer;
  /** The messages that were missing when their run ended. */
  readonly #pending = new Map<Message, Run>();
  #previous: Run | undefined;
  #examined: Run | undefined;
  #settled: ReadonlyMap<string, Confirmed> = new Map();

  constructor(search: Search, report: Report) {
    this.#announcer = new Announcer((finding) => report({ type: 'examining', kind: finding.kind }, finding));
    this.evidence = new Evidence(finalLimitsOf(search));
    this.#search = search;
    this.#report = report;
  }

  /** Returns true if the search is over. Faults would only repeat a violation that needs none. */
  async examineBaseline(first: Run): Promise<boolean> {
    this.since = this.#search.feed.sent.indexOf(first.batch[0]!);
    const { uncommittedRestart } = this.#search.profile;
    if (uncommittedRestart !== undefined) this.avoidable.add(uncommittedRestart, first.fault);
    const [sighting] = first.sightings;
    if (sighting !== undefined && causeIn(sighting) === 'offset-reset') {
      this.found.set(sighting.kind, { run: first, sighting, reproduced: 0, attempts: 0 });
      this.since = this.#search.feed.sent.length;
      return !this.#search.rig.settings.all;
    }
    const isOver = await this.examine(first);
    return (
      isOver || [...this.found.values()].some(({ sighting, reproduced }) => sighting.kind === 'stuck' && reproduced > 0)
    );
  }

  /** Returns true if the search is over. */
  async examine(result: Run): Promise<boolean> {
    const { rig, profile } = this.#search;
    const previous = this.#previous;
    this.#previous = result;
    this.#examined = result;
    this.avoidable.add(result.history, result.fault);
    const { readings, skipped, stuck } = result.settled;
    for (const message of result.batch) {
      if (isMissing(message, readings, rig, false) && !skipped.includes(message) && !stuck.includes(message))
        this.#pending.set(message, result);
    }
    const looksLost = ({ sightings }: Run): boolean => weigh(sightings).failures.slice(0, 1).some(isAbsence);
    this.#announcer.announce(weigh(result.sightings).failures);
    // The late effect of an accepted loss would look like a duplicate in the sums of the next run.
    const mayCountLate = rig.totals.effects.length > 0 && excusedIn(result).some(({ kind }) => kind === 'lost');
    const run = looksLost(result) || mayCountLate ? await awaitLateEffects(this.#search, result) : result;
    if (looksLost(result) && !looksLost(run)) {
      profile.lossGraceMs = Math.max(profile.lossGraceMs, 0.5 * profile.stuckMs);
      if (run.sightings.length === 0) await startOver(this.#search);
    }
    return this.#pursueAll(run, previous);
  }

  /** Waits for what may still be held, and judges everything once more. Returns true if the search is over. */
  async finalRead(): Promise<boolean> {
    const { rig, feed } = this.#search;
    if (this.#previous === undefined || this.#search.profile.isBlocked) return false;
    const { discarded, gaps } = this.#search.profile;
    const unjudged = [...discarded].filter((message) => this.#pending.delete(message));
    if (unjudged.length > 0 && rig.settings.reset !== undefined)
      gaps.push('Some messages were not judged, because they were unfinished when mqlab ran --reset after a stall.');
    const { readings, wait, missing } = await this.#awaitPending();
    const runs = [...new Set(missing.map((each) => this.#pending.get(each)!))];
    const run = runs[firstNewShortfall(runs.map(({ history }) => history))] ?? runs[0] ?? this.#previous;
    const own = missing.filter((each) => this.#pending.get(each) === run);
    const others = missing
      .filter((each) => !own.includes(each))
      .map((each) => [each, this.#pending.get(each)!] as const);
    this.#pending.clear();
    const messages = [...new Set([...feed.sent.slice(this.since), ...own])];
    const read = readOf(rig, messages, readings, { ...wait, ids: idsOf(own) });
    // This read also covers runs with faults, even if it follows the baseline.
    const scenario = { ...eventsOf(run.history, 'scenario').at(-1)!, promises: promisesUnder(run.fault, this.#search) };
    const history = [...run.history.filter(({ type }) => type !== 'concurrency'), read, scenario];
    const settled = withReads(this.#search, { ...run.settled, readings }, [read]);
    const last = { ...run, history, settled, sightings: sightingsIn(history) };
    if (await this.#pursueAll(last, undefined)) return true;
    if (others.length === 0 || this.found.has('lost')) return false;
    // This run's loss was accepted or refuted, which says nothing about what another run lacks.
    for (const [message, its] of others) this.#pending.set(message, its);
    return this.finalRead();
  }

  hasAnnounced(kind: ViolationKind): boolean {
    return this.#announcer.has(kind);
  }

  /** Says that everything in `found` has been examined to the end. */
  settle(): void {
    this.#settled = new Map(this.found);
    this.#examined = undefined;
  }

  /**
   * Ends an examination that was cut short, and drops what needed a repeat and got none. Returns the faults after which
   * that was a stall.
   *
   * @param isSpare The check fails anyway, so nothing else is kept without a repeat either.
   */
  dropUnconfirmed(isSpare = false): Fault[] {
    const dropped = [...this.found].filter(
      ([key, each]) => each.reproduced === 0 && (isSpare ? this.#settled.get(key) !== each : mustRepeat(each.sighting)),
    );
    for (const [key] of dropped) this.found.delete(key);
    const name = this.#examined && faultName(this.#examined.fault);
    if (name !== undefined && this.#examined!.sightings.length > 0 && !this.outcomes.has(name))
      this.outcomes.set(
        name,
        [...this.found.values()].some(({ run }) => faultName(run.fault) === name) ? 'fail' : 'untried',
      );
    return dropped.flatMap(([, { run, sighting }]) => (sighting.kind === 'stuck' ? run.fault : []));
  }

  /** Gives up a finding that another job reports. Its effects still belong in an entry of `accept`. */
  giveUp(key: string): void {
    const { run, sighting } = this.found.get(key)!;
    this.found.delete(key);
    this.#overlook(sighting.findings, run.fault);
  }

  async #moveOn(): Promise<void> {
    this.since = this.#search.feed.sent.length;
    await startOver(this.#search);
  }

  /** The service is left alone meanwhile, because a restart would reset its timers. */
  async #awaitPending(): Promise<{ readings: Readings; wait: FinalWait; missing: Message[] }> {
    const { rig } = this.#search;
    const beganMs = rig.now();
    const pending = [...this.#pending.keys()];
    const limits = finalLimitsOf(this.#search);
    const wait = { kind: 'final', ids: idsOf(pending), beganAtMs: beganMs, limits } as const;
    for (let isFirst = true; ; isFirst = false) {
      const atMs = rig.now();
      const readings = await readEffects(rig).catch((error: Error) => {
        throw new UnreadableError(error.message);
      });
      const read = readOf(rig, [...new Set([...pending, ...rig.totals.open])], readings, wait, atMs);
      const { isOver, passed } = outcomeOfWait(read);
      if (isOver) {
        const missing = pending.filter(({ id }) => passed.some((each) => each.id === id));
        const readyAtMs = Math.min(beganMs, read.service.readyAtMs || beganMs);
        const waitedMs = missing.length > 0 ? rig.now() - readyAtMs : isFirst ? 0 : rig.now() - beganMs;
        this.lateMs = Math.max(this.lateMs, waitedMs);
        noteRescheduled(this.#search, pending, readings);
        return { readings, wait, missing };
      }
      if (isFirst) this.#report({ type: 'waiting', seconds: limits.lateMs / 1000 });
      await rig.supervise();
      await rig.wait(READ_INTERVAL_MS_MAX);
    }
  }

  /** Returns true if the search is over. */
  async #pursueAll(run: Run, previous: Run | undefined): Promise<boolean> {
    const search = this.#search;
    const { failures, warning } = weigh(run.sightings);
    const later: Event[] = [];
    const isDisturbed = this.#noteExcused(run);
    this.#announcer.announce(failures);
    for (const sighting of failures) {
      const isInDoubt = isDoubtful(search, sighting);
      if (isInDoubt && (await refute(search, run.fault, sighting))) continue;
      const origin = [...this.#pending].find(([{ id }]) => id === sighting.id)?.[1];
      const first = { ...tracedTo(origin, run, sighting), reproduced: 0, attempts: 0 };
      if (await this.#pursue(first, previous, later)) {
        if (!this.#mayHideMore(first)) {
          this.#keep(run.history);
          return true;
        }
        if (!needsCopy(sighting)) search.profile.overlooked = [...(search.profile.overlooked ?? []), sighting.kind];
      }
      if (!search.rig.settings.all && !isInDoubt && this.found.has(this.#keyOf(sighting))) break;
    }
    this.#announcer.withdrawExcept([...this.found.values()].map(({ sighting }) => sighting.kind));
    if (warning !== undefined) {
      this.warned.push({ run, sighting: warning, reproduced: 0, attempts: 0 });
      const isKnown = isAccepted({ kind: toleratedAs(warning)! }, search.rig.settings.accept);
      if (!this.outcomes.has(faultName(run.fault)))
        this.outcomes.set(faultName(run.fault), isKnown ? 'accepted' : 'warning');
      for (const message of run.batch) this.#pending.delete(message);
    }
    this.#keep([...run.history, ...later]);
    const loss = search.profile.overlooked?.includes('lost') ? this.found.get('lost') : undefined;
    if (loss !== undefined && !this.#mayHideMore(loss)) return true;
    if (run.sightings.length > 0 || isDisturbed) await this.#moveOn();
    return false;
  }

  /** Whether the search goes on after this violation: for a worse one, or for the other effects that it damages. */
  #mayHideMore({ run, sighting }: Confirmed): boolean {
    const { settings, accept } = this.#search.rig;
    if (settings.replay !== undefined || settings.isBrief) return false;
    if (isMinor(sighting.kind) || needsCopy(sighting)) return true;
    const others = [...this.excused.values(), ...(this.found.get('lost')?.sighting.findings ?? [])];
    return run.fault.kind !== 'none' && isPartialLoss(sighting, others, accept);
  }

  #keyOf(sighting: Sighting): string {
    if (this.#search.rig.settings.all) return `${sighting.kind} ${causeIn(sighting)}`;
    return needsCopy(sighting) ? `${sighting.kind} copy` : sighting.kind;
  }

  /**
   * An accepted duplicate is treated as under `at-least-once`, so later runs still judge the messages of its run.
   * Returns true if there is any other finding, whose missing effects would disturb those runs.
   */
  #noteExcused(run: Run): boolean {
    const name = faultName(run.fault);
    const findings = excusedIn(run);
    const own = new Set(idsOf(run.batch));
    this.#overlook(findings, run.fault);
    for (const finding of findings) {
      const { kind, ids } = finding;
      if (ids.some((id) => own.has(id)) && this.outcomes.get(name) !== 'fail')
        this.outcomes.set(
          name,
          isAccepted({ ...finding, under: run.fault.kind }, this.#search.rig.accept) ? 'accepted' : 'fail',
        );
      // The recovery skips the backlog and resets the effects.
      if (kind === 'stuck') this.#pending.clear();
    }
    return findings.some(({ kind }) => kind !== 'duplicated');
  }

  #overlook(findings: readonly Finding[], { kind: under }: Fault): void {
    for (const each of findings) {
      const key = `${each.kind} ${each.effect} ${under}`;
      if (!this.excused.has(key)) this.excused.set(key, { ...each, under });
    }
  }

  #keep(history: History): void {
    const { rig } = this.#search;
    const effects = finalReadOf(history).effects.flatMap(({ name }) => (judgedNames(rig).includes(name) ? [] : name));
    const withdrawn: Event = { type: 'withdrawn', process: 'mqlab', atMs: rig.now(), effects };
    const isInDoubt = (finding: Finding): boolean => isDoubtful(this.#search, { findings: [finding] });
    this.evidence.add(effects.length === 0 ? history : [...history, withdrawn], isInDoubt);
  }

  /**
   * Repeats a sighting, unless its cause is known. Returns true if the search is over.
   *
   * @param later Gets the read that refutes it.
   */
  async #pursue(first: Confirmed, previous: Run | undefined, later: Event[]): Promise<boolean> {
    const search = this.#search;
    const { all, isBrief } = search.rig.settings;
    const keyOf = ({ sighting }: Confirmed): string => this.#keyOf(sighting);
    const key = keyOf(first);
    const earlier = this.found.get(key);
    const copied = this.found.get(`${first.sighting.kind} copy`);
    const isRepeat = copied !== undefined && copied.reproduced > 0 && isSameBug(copied.sighting, first.sighting);
    if (isRepeat || (all && earlier !== undefined && earlier.reproduced > 0)) {
      this.outcomes.set(faultName(first.run.fault), 'fail');
      this.#overlook(first.sighting.findings, first.run.fault);
      return !all;
    }
    const keep = (confirmed: Confirmed): void => {
      this.found.set(key, confirmed);
      const { fault } = confirmed.run;
      this.#report({ type: 'repeating', kind: first.sighting.kind, fault: faultName(fault) });
    };
    keep(first);
    let confirmed = first;
    const deadlineMs = search.rig.now() + (isBrief ? 0 : search.profile.isQuick ? QUICK_REPEATS_MS : REPEATS_MS);
    // A stall that comes with duplicates is a loop, and not a backoff.
    const isProof = (each: Sighting): boolean => !mustRepeat(each) && !isDoubtful(search, each);
    const isSettled = isBrief && first.run.sightings.some(isProof);
    for (const suspect of isSettled ? [] : suspectsOf(first, previous)) {
      // If the kill alone does not repeat it, the scenario around it needs time too.
      const untilMs = suspect.during === undefined ? deadlineMs : (search.rig.now() + deadlineMs) / 2;
      confirmed = await (suspect.plan ? shrink : confirm)(search, confirmed, suspect, keep, untilMs);
      if (confirmed.reproduced > 0) break;
    }
    const isRefuted = confirmed.reproduced === 0 && isDoubtful(search, first.sighting);
    const isUnproven = !isSettled && !isRefuted && confirmed.reproduced === 0 && mustRepeat(first.sighting);
    if (isUnproven) {
      const warning = unrepeatedWarningOf(first);
      search.profile.warnings.push(warning);
      this.unrepeated.set(warning, first.sighting);
    }
    const isFalseAlarm = isRefuted || isUnproven || (await this.#hasComeLate(first, later));
    // The smallest run may show a cause that is already known.
    const isKnown = keyOf(confirmed) !== key && (this.found.get(keyOf(confirmed))?.reproduced ?? 0) > 0;
    if (isFalseAlarm || isKnown) {
      if (earlier === undefined) this.found.delete(key);
      else this.found.set(key, earlier);
    }
    if (isRefuted) withdraw(search, first.sighting.findings);
    const { during } = first.run.fault;
    if (!isFalseAlarm && during !== undefined) this.outcomes.set(faultName(during), 'untried');
    if (!isFalseAlarm) this.outcomes.set(faultName(confirmed.run.fault), 'fail');
    // An entry of `accept` must also list the kinds of the runs that do not become the example.
    if (!isFalseAlarm && isAbsence(first.sighting) && (isKnown || confirmed.run.fault.kind !== first.run.fault.kind))
      this.#overlook(first.sighting.findings, first.run.fault);
    // After repeats that failed, another fault may give a token that reproduces the violation.
    return !isFalseAlarm && (confirmed.reproduced > 0 || confirmed.attempts === 0) && !all;
  }

  /** The repeats have given the effects of a lost message more time. */
  async #hasComeLate({ run, sighting }: Confirmed, later: Event[]): Promise<boolean> {
    const { profile } = this.#search;
    if (sighting.kind !== 'lost' || sighting.finding.isAnonymous) return false;
    const { history, sightings } = await readAgain(this.#search, run, false);
    if (sightings.some(({ kind }) => kind === 'lost')) return false;
    later.push(history.at(-1)!);
    profile.lossGraceMs = 0.9 * profile.stuckMs;
    // A duplicate or a wrong order in that read is a violation of its own.
    const others = sightings.filter(({ kind }) => !run.sightings.some((each) => each.kind === kind));
    for (const each of weigh(others).failures.filter(
      (one) => !isAbsence(one) && !isDoubtful(this.#search, one) && !this.found.has(one.kind),
    ))
      this.found.set(each.kind, { run, sighting: each, reproduced: 0, attempts: 0 });
    return true;
  }
}

function finalLimitsOf({ rig: { settings } }: Search): FinalWait['limits'] {
  const { lateTimeoutMs, stuckTimeoutMs } = settings;
  return { lateMs: lateTimeoutMs, graceMs: Math.min(lateTimeoutMs, 0.3 * stuckTimeoutMs) };
}

function excusedIn({ history }: Run): Finding[] {
  return acceptedFindingsOf(history, scenarioOf(history).promises);
}

function unrepeatedWarningOf({ run, sighting }: Confirmed): Warning {
  const after = `after ${faultName(run.fault)}`;
  if (mayBeUnreadOutput(sighting))
    return {
      kind: 'lost-output',
      text: `The line for ${sighting.id} was missing ${after}. This did not repeat. Either the message was lost, or the line was still in a buffer.`,
      fix: 'To tell these apart, judge a database or a file in place of --effects-stdout.',
    };
  return sighting.kind === 'stuck'
    ? {
        kind: 'stall',
        text: `The service stalled once ${after}. This did not repeat.`,
        fix: 'If its backoff is that long on purpose, raise --stuck-timeout.',
      }
    : {
        kind: 'dead-letter',
        text: `${sighting.id} was dead-lettered ${after}, although no call for it was seen to fail. This did not repeat.`,
        fix: 'Validate pooled connections, and retry a call before you give up on its message.',
      };
}
