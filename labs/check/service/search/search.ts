/**
 * Tries each scenario in turn. It stops at the first violation that can be repeated, or with `--all` keeps one for each
 * cause. After a duplicate, it first completes the quick profile, because a loss may be behind it.
 *
 * Invariants:
 * - Every scenario is either tried, or listed with the reason why it was not.
 * - Each run also judges the messages of earlier runs, so an effect that comes late is still seen.
 * - The search ends with a final read, which waits for the messages that may still be held.
 */

import { destinationIn, titleOf } from '../broker-terms.ts';
import { pluginOf } from '../faults/list.ts';
import { initialProfile, type Profile, type Search } from '../faults/profile.ts';
import { groupBy } from '../group-by.ts';
import { coverageOf } from '../judge/coverage.ts';
import { destinationOf } from '../judge/failed-calls.ts';
import { policyOf } from '../judge/policy.ts';
import { warningKindOf } from '../judge/sightings.ts';
import { type Suspicion, suspicionsOf } from '../judge/suspicions.ts';
import type { EarlyFinding } from '../options.ts';
import { enumerate, soakFaults } from '../plan/enumerate.ts';
import { secondsLeftOf } from '../plan/estimate.ts';
import { channelOf, type Fault, faultName } from '../plan/fault.ts';
import { shardOf } from '../plan/shards.ts';
import { CheckSetupError, type RetryPolicy, type TriedFault } from '../result.ts';
import { names } from '../rig/expectations.ts';
import { OverflowError } from '../rig/history-bound.ts';
import { type Rig, TimeLimitError } from '../rig/rig.ts';
import { accountForWrites, judgedNames } from '../run/accounting.ts';
import { baseline } from '../run/baseline.ts';
import { Bypasses } from '../run/bypasses.ts';
import { isStrictAbout } from '../run/case.ts';
import { fullSizeOf, type Run, run, UnreadableError } from '../run/run.ts';
import { noteOldRequests, noteTransient, oldRequestProblem } from '../run/warnings.ts';
import { confirms } from '../run/watch.ts';
import { Feed } from '../sources/feed.ts';
import { type Activity, OBSTACLES } from '../symptom.ts';
import { BACKOFF_MS_MIN, REPORT_INTERVAL_MS } from '../timing.ts';
import type { Confirmed } from './confirm.ts';
import { Examiner } from './examiner.ts';

/** A point can depend on timing, so it gets a second chance. */
const TRIES = 2;
/** The same plan can meet the service at other moments. */
const PLAN_REPLAYS = 3;
/** A warning is not worth a long wait. */
const BRIEF_EXITS_MAX = 1;
const BACKOFF_GROWTH = 1.25;

export interface Attempted {
  readonly fault: Fault;
  outcome: TriedFault['outcome'];
  reason?: string;
  isImpossible?: boolean;
  ms: number;
}

export class FaultSearch implements Search {
  readonly rig: Rig;
  readonly feed: Feed;
  readonly profile: Profile;
  readonly examiner: Examiner;
  readonly outOfReach: string[] = [];
  faults: Attempted[] = [];
  /** Those of a default check that the profile or the shard does not have. */
  leftOut: readonly Fault[] = [];
  /** Why the search ended early, or covered too little. */
  interruption: string | null = null;
  hasTimedOut = false;
  /** By dependency. */
  readonly policies = new Map<string, RetryPolicy>();
  #quick: Fault[] = [];
  #more: Iterator<Fault> | undefined;
  #activity: Activity = { type: 'baseline' };
  /** The writes under all faults but the last ones have been accounted for. */
  #hasAccounted = false;

  constructor(rig: Rig) {
    this.rig = rig;
    this.feed = new Feed(rig);
    this.profile = initialProfile(rig.settings.stuckTimeoutMs);
    this.examiner = new Examiner(this, (activity, finding) => this.#report(activity, finding));
  }

  /** By kind of violation, and with `--all` by its cause too. */
  get found(): Map<string, Confirmed> {
    return this.examiner.found;
  }

  get tried(): number {
    return coverageOf(this.faults).tried;
  }

  /**
   * @param soakMs Tries only new random plans, for this long.
   * @throws CheckSetupError if the run without faults does not work.
   */
  async search(only?: Fault, soakMs?: number): Promise<void> {
    const stopReports = this.rig.clock.every(REPORT_INTERVAL_MS, () => this.#report());
    const bypasses = new Bypasses(this);
    this.profile.isGraceful = only?.isGraceful;
    this.profile.isQuick = this.rig.settings.isQuick === true && soakMs === undefined;
    try {
      this.#report();
      bypasses.start();
      const first = await baseline(this);
      bypasses.endBaseline();
      if (soakMs !== undefined) this.#more = soakFaults(this, this.rig.startedAtMs + soakMs);
      else if (only !== undefined)
        this.faults = Array.from({ length: only.plan ? PLAN_REPLAYS : 1 }, () => untried(only));
      else {
        this.#list();
        this.#followUp(first, 0);
      }
      if (!(await this.examiner.examineBaseline(first))) await this.#tryAll();
    } catch (error) {
      if (error instanceof UnreadableError) this.interruption = `The effects could not be read: ${error.message}`;
      else if (error instanceof OverflowError) {
        this.examiner.dropUnconfirmed();
        this.interruption = `A run could not be judged, because it had ${error.message}.`;
      } else if (error instanceof TimeLimitError) {
        this.hasTimedOut = true;
        const stalls = this.examiner
          .dropUnconfirmed()
          .map((each) => ` A stall after ${faultName(each)} was not confirmed.`);
        this.interruption = `The time limit of ${this.rig.settings.timeLimitMs / 1000} s ended the search.${stalls.join('')} Raise --time-limit.`;
      } else throw error;
    } finally {
      stopReports();
      bypasses.stop();
    }
    if (
      (only ?? soakMs) === undefined &&
      this.leftOut.length === 0 &&
      this.found.size === 0 &&
      this.interruption === null
    )
      this.#checkExpectedTopics();
    if (!this.#hasAccounted && this.faults.length > 0) accountForWrites(this.rig);
    this.interruption = [bypasses.report(), this.interruption, this.rig.accounts.gap].filter(Boolean).join(' ') || null;
    noteOldRequests(this);
    noteTransient(this);
    for (const each of this.faults) each.outcome = this.examiner.outcomes.get(faultName(each.fault)) ?? each.outcome;
    this.outOfReach.push(...untriedLines(this.faults), ...this.profile.notes);
  }

  #list(): void {
    const { part } = this.rig.settings;
    const { faults, quick, outOfReach } = enumerate(this);
    const isInShard = (fault: Fault): boolean => part === undefined || shardOf(fault, part.count) === part.index;
    const own = this.profile.isQuick ? quick : faults.filter(isInShard);
    this.faults = own.map(untried);
    this.leftOut = faults.filter((fault) => !own.includes(fault));
    this.#quick = [...quick];
    this.outOfReach.push(...outOfReach);
  }

  /**
   * After a duplicate, a check without shards moves on to the quick profile. A shard has only a part of that profile,
   * so it completes its own list.
   */
  #narrow(at: number): void {
    if (this.profile.overlooked === undefined || this.profile.isQuick) return;
    this.#more = undefined;
    if (this.rig.settings.part !== undefined) return;
    this.profile.isQuick = true;
    const plans = this.#quick.filter((each) => !this.faults.some(({ fault }) => fault === each));
    const lastPick = this.faults.findLastIndex((each) => this.#quick.includes(each.fault) && !isLast(each));
    // Later in the search, the single faults have covered most of the plan.
    if (lastPick + 1 >= at) this.faults.splice(lastPick + 1, 0, ...plans.map(untried));
  }

  async #tryAll(): Promise<void> {
    // A scenario may propose others, so the list grows.
    for (let at = 0; ; at++) {
      this.#narrow(at);
      if (at === this.faults.length && !this.#listMore()) break;
      const attempted = this.faults[at]!;
      // The last faults can leave the service unable to finish what it holds.
      if (isLast(attempted) && !isLast(this.faults[at - 1]) && (await this.#finalRead())) return;
      if (!this.#isDue(attempted.fault)) continue;
      const isPossible = Object.assign(attempted, this.#obstacleOf(attempted.fault)).reason === undefined;
      for (
        let tries = 0;
        isPossible && tries < TRIES && attempted.outcome === 'untried' && !attempted.isImpossible;
        tries++
      ) {
        if (await this.#try(attempted, this.faults[at + 1]?.fault)) return;
      }
      const substitute = this.#substituteFor(attempted);
      if (substitute !== undefined) this.faults[at--] = untried(substitute);
      else if (isPossible) this.#resetBackoff(at);
    }
    if (!(await this.#finalRead()))
      this.interruption = this.profile.gap ?? oldRequestProblem(this.rig) ?? this.#coverageGap();
  }

  #isDue(fault: Fault): boolean {
    return !this.profile.isQuick || this.rig.settings.isQuick === true || this.#quick.includes(fault);
  }

  /** A shard may have only faults that do not apply to the service. The other shards then decide. */
  #coverageGap(): string | null {
    if (this.rig.settings.replay !== undefined && this.tried === 0)
      return 'No fault could be tried. If a fix has changed the requests of the service, check it without --replay.';
    const hasOtherShards = this.rig.settings.part !== undefined && this.leftOut.length > 0;
    return hasOtherShards && this.faults.every(({ isImpossible }) => isImpossible) ? null : coverageOf(this.faults).gap;
  }

  /** Returns true if the search is over. */
  async #finalRead(): Promise<boolean> {
    await this.rig.stores?.refresh(true).catch((error: Error) => {
      throw new UnreadableError(error.message);
    });
    const isOver = await this.examiner.finalRead();
    accountForWrites(this.rig, this.#hasAccounted);
    this.#hasAccounted = true;
    return isOver;
  }

  #listMore(): boolean {
    const next: Fault | undefined = this.#more?.next().value;
    if (next !== undefined) this.faults.push(untried(next));
    return next !== undefined;
  }

  /** Moves the scenarios that would confirm the suspicions of a run to position `at`. */
  #followUp({ history, confirmed }: Run, at: number): void {
    const { suspicions, deferred } = this.profile;
    if (confirmed !== undefined) deferred.add(destinationOf(confirmed.call!));
    // Concurrent work is safe if no acknowledgement covers another message.
    const isCumulative = this.rig.rabbitmq?.host.habits.hasMultipleAck ?? true;
    const all = [...suspicions.splice(0), ...suspicionsOf(history)].filter(
      ({ rule }) => rule !== 'overlap' || isCumulative,
    );
    for (const suspicion of all.toReversed()) {
      this.#include(suspicion);
      const index = this.faults.findIndex(({ fault }) => confirms(fault, suspicion));
      if (index < at) continue;
      this.#quick.push(this.faults[index]!.fault);
      this.faults.splice(at, 0, ...this.faults.splice(index, 1));
      if (suspicion.rule === 'early-acknowledgement' && at === 0) deferred.add(destinationOf(suspicion.call!));
    }
  }

  /** The quick profile confirms every rule, also with a scenario that it would otherwise leave out. */
  #include(suspicion: Suspicion): void {
    if (!this.rig.settings.isQuick || this.faults.some(({ fault }) => confirms(fault, suspicion))) return;
    const needed = this.leftOut.find((fault) => confirms(fault, suspicion));
    if (needed !== undefined) this.faults.push(untried(needed));
    this.leftOut = this.leftOut.filter((fault) => fault !== needed);
  }

  /** A proposal comes next, unless its kind belongs to the last phase and that has not begun. */
  #addAfter(proposer: Attempted, proposals: readonly Fault[]): void {
    for (const added of proposals.map(untried).toReversed()) {
      if (this.faults.some(({ fault }) => faultName(fault) === faultName(added.fault))) continue;
      if (!isLast(added)) this.#quick.push(added.fault);
      const isLater = isLast(added) && !isLast(proposer);
      const before = isLater ? this.faults.findLast((each) => !isLast(each))! : proposer;
      this.faults.splice(this.faults.indexOf(before) + 1, 0, added);
    }
  }

  #notePolicy({ fault: { kind, service, variant }, history }: Run): void {
    const policy = kind === 'lasting-error' && variant === undefined ? policyOf(history) : undefined;
    const target = [service, policy?.target].filter(Boolean).join('/');
    if (policy !== undefined) this.policies.set(target, { ...policy, target });
  }

  /** A fault that is a kill needs no second one. */
  #isWatched({ kind }: Fault): boolean {
    const { settings } = this.rig;
    const allowsCrashes = settings.faults.combined.includes('hold-then-kill') && settings.expect !== 'at-most-once';
    return allowsCrashes && !kind.includes('kill') && pluginOf(kind).phase !== 'last';
  }

  /** An outage needs no point, so it is tried without one that the service did not reach again. */
  #substituteFor({ fault, reason }: Attempted): Fault | undefined {
    const spot = reason === unreachedText(fault.point) && pluginOf(fault.kind).withoutPoint?.(channelOf(fault.point));
    if (!spot) return undefined;
    const substitute = { ...fault, isAtEnd: false, ...spot };
    return this.faults.some((each) => faultName(each.fault) === faultName(substitute)) ? undefined : substitute;
  }

  /** @throws CheckSetupError if `--expect` names a topic that is no effect, and that no fault led to. */
  #checkExpectedTopics(): void {
    const { settings, deadLetters } = this.rig;
    const effects = judgedNames(this.rig);
    const known = [...effects, ...deadLetters.occasionalTopics.map(titleOf)];
    const unknown = [...settings.expectations.keys()].find(
      (pattern) => destinationIn(pattern) !== undefined && !known.some((name) => names(pattern, name)),
    );
    if (unknown !== undefined)
      throw new CheckSetupError(`--expect ${unknown}: there is no such effect. The effects are ${effects.join(', ')}.`);
  }

  /** Some clients double their backoff with every failure until they restart. A kill that is due anyway comes next. */
  #resetBackoff(at: number): void {
    const isBrief = (each?: Attempted): boolean =>
      each !== undefined && pluginOf(each.fault.kind).phase === 'no restart';
    const sinceRestart = this.faults.slice(
      this.faults.findLastIndex((each, index) => index <= at && !isBrief(each)) + 1,
      at + 1,
    );
    const [third = Infinity, second = Infinity, first = Infinity] = sinceRestart.map(({ ms }) => ms).toReversed();
    const isGrowing = third > BACKOFF_GROWTH * second && second > BACKOFF_GROWTH * first;
    if (!isGrowing || third < BACKOFF_MS_MIN + this.rig.startMs || !isBrief(this.faults[at + 1])) return;
    const kill = this.faults.findIndex(({ fault }, index) => index > at && fault.kind === 'kill-before');
    if (kill >= 0) this.faults.splice(at + 1, 0, ...this.faults.splice(kill, 1));
  }

  #obstacleOf({ kind, point, variant, service = '' }: Fault): Pick<Attempted, 'reason' | 'isImpossible'> {
    const single = this.profile.singleInstance.get(service);
    const needsSecond =
      kind === 'leave' || (!single?.isFenced && [kind, variant].some((each) => each === 'zombie' || each === 'join'));
    const reason = pluginOf(kind).whyImpossible?.() ?? (needsSecond ? single?.reason : undefined);
    if (reason) return { reason, isImpossible: true };
    const unreached = this.faults.find(
      (each) =>
        each.reason === unreachedText(point) && each.fault.point === point && (each.fault.service ?? '') === service,
    );
    return unreached === undefined ? {} : { reason: unreachedText(point) };
  }

  /** Returns true if the search is over. */
  async #try(attempted: Attempted, next: Fault | undefined, mayKill = true): Promise<boolean> {
    const watches = mayKill && this.#isWatched(attempted.fault) ? '*' : undefined;
    const fault = this.rig.settings.replay === undefined ? { ...attempted.fault, watches } : attempted.fault;
    const { replay } = this.rig.settings;
    const isWarning = warningKindOf(fault.kind) !== undefined && !isStrictAbout(fault, this.rig);
    this.#report({ type: 'injecting', fault: faultName(fault) });
    const beganMs = this.rig.clock.real();
    const result = await run(this, fault, fullSizeOf(fault, this), this.examiner.since, {
      keepsPair: next !== undefined && fault.kind === 'join' && pluginOf(next.kind).needsPair === true,
      isFollowed: next !== undefined && pluginOf(next.kind).phase !== 'last',
      patience: isWarning ? { stuckMs: this.profile.stuckMs / 2, exitsMax: BRIEF_EXITS_MAX } : {},
    });
    attempted.ms += this.rig.clock.real() - beganMs;
    delete attempted.reason;
    if (result.hasFired) attempted.outcome = 'pass';
    else Object.assign(attempted, result.skipped ?? { reason: unreachedText(fault.point) });
    const isProposing = replay === undefined && (result.sightings.length === 0 || this.rig.settings.all === true);
    if (isProposing) this.#addAfter(attempted, result.proposals ?? []);
    this.#followUp(result, this.faults.indexOf(attempted) + 1);
    this.#notePolicy(result);
    if (await this.examiner.examine(result)) return true;
    // A kill that did no damage may have healed what the fault itself would have done.
    const isCutShort = result.confirmed !== undefined && result.sightings.length === 0 && replay === undefined;
    return isCutShort && fault.plan === undefined && this.#try(attempted, next, false);
  }

  #report(activity = this.#activity, finding?: EarlyFinding): void {
    this.#activity = activity;
    const left = this.faults.flatMap(({ fault, outcome, reason }) =>
      outcome === 'untried' && !reason && this.#isDue(fault) ? fault : [],
    );
    const isSearching =
      left.length > 0 && (this.found.size <= (this.profile.overlooked?.length ?? 0) || this.rig.settings.all === true);
    // How long one fault takes is up to the service. Only over many does it average out.
    const estimate =
      isSearching && this.rig.settings.replay === undefined ? { secondsLeft: secondsLeftOf(left, this) } : {};
    const shown: Activity = activity.type === 'baseline' && !this.rig.isUp ? { type: 'starting' } : activity;
    this.rig.settings.onProgress?.({
      tried: this.tried,
      total: this.faults.length,
      text: textOf(shown),
      activity: shown,
      ...estimate,
      ...(finding && { finding: this.rig.masked(finding) }),
    });
  }
}

function textOf(activity: Activity): string {
  switch (activity.type) {
    case 'starting-broker':
      return 'starting RabbitMQ';
    case 'starting':
      return 'starting the service';
    case 'baseline':
      return 'running without faults';
    case 'injecting':
      return activity.fault;
    case 'examining':
      return `${activity.kind}: examining`;
    case 'repeating':
      return `${activity.kind}: repeating ${activity.fault === 'none' ? 'without a fault' : activity.fault}`;
    case 'waiting':
      return `waiting up to ${activity.seconds} s for effects that are missing or late`;
  }
}

function untried(fault: Fault): Attempted {
  return { fault, outcome: 'untried', ms: 0 };
}

function isLast(attempted: Attempted | undefined): boolean {
  return attempted !== undefined && pluginOf(attempted.fault.kind).phase === 'last';
}

function unreachedText(point: string): string {
  return channelOf(point) === 'OffsetCommit' ? OBSTACLES['no-commit'] : OBSTACLES.unreached;
}

/** One line for each reason. */
function untriedLines(faults: readonly Attempted[]): string[] {
  const skipped = faults.filter(({ outcome, reason }) => outcome === 'untried' && reason !== undefined);
  return [...groupBy(skipped, ({ reason }) => reason!)].map(([reason, own]) => {
    const names = own.map(({ fault, isImpossible }) =>
      isImpossible && !faults.some((each) => each.fault.kind === fault.kind && each.outcome !== 'untried')
        ? fault.kind
        : faultName(fault),
    );
    return `${[...new Set(names)].join(', ')}: ${reason}`;
  });
}
