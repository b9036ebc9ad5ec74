/**
 * Carries out the plan on one or more jobs. It stops at the earliest violation that can be repeated, or with `--all`
 * keeps one for each cause.
 *
 * Invariants:
 * - Every scenario is either tried, or listed with the reason why it was not.
 * - No fault begins before every job has finished its run without faults. That shows that their services can coexist.
 * - Jobs share the plan and what it knows, and nothing that they judge.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { destinationIn, titleOf } from '../broker-terms.ts';
import { definitionOf } from '../faults/list.ts';
import type { Profile, Search } from '../faults/profile.ts';
import { coverageOf, leftOutDoses } from '../judge/coverage.ts';
import type { EarlyFinding } from '../options.ts';
import { enumerate, soakFaults } from '../plan/enumerate.ts';
import { type Fault, faultName } from '../plan/fault.ts';
import { hasWork, nextStep, type Step } from '../plan/next.ts';
import {
  type Attempted,
  afterRun,
  type CheckPlan,
  currentOf,
  emptyPlan,
  endedBy,
  entriesOf,
  overlooking,
  planOf,
  rankOf,
  replayOf,
  withScenario,
} from '../plan/plan.ts';
import { untriedLines } from '../plan/untried.ts';
import { CheckSetupError } from '../result.ts';
import { OffLimitsError } from '../rig/direct-connections.ts';
import { names } from '../rig/expectations.ts';
import { OverflowError } from '../rig/history-bound.ts';
import { UnreadableError } from '../rig/readings.ts';
import { InterruptedError, type Rig, TimeLimitError } from '../rig/rig.ts';
import { judgedNames } from '../run/accounting.ts';
import { isAtomic } from '../run/atomic-writes.ts';
import { NoReferenceError } from '../run/no-reference.ts';
import { LateWorkError } from '../run/relearn.ts';
import { lastOutputOf, type Run } from '../run/run.ts';
import type { Feed } from '../sources/feed.ts';
import { REPORT_INTERVAL_MS, SIZING_MS_MAX } from '../timing.ts';
import { errorOfJob, requireSeparateState, whyUnusable } from './apart.ts';
import { type Bypassed, bypassedIn, bypassNoticeOf, majorityGapOf, ruleGapsOf } from './control/bypassed.ts';
import { isSameBug, needsCopy } from './extent.ts';
import { Job } from './job.ts';
import { progressOf } from './progress.ts';
import type { Confirmed } from './repeat.ts';
import { whereabouts } from './time-limit.ts';
import { UnaccountedNews } from './unaccounted.ts';

export class FaultSearch implements Search {
  readonly jobs: readonly Job[];
  /** These three are those of the first job, whose run without faults gives the scenarios. */
  readonly rig: Rig;
  readonly feed: Feed;
  readonly profile: Profile;
  readonly outOfReach: string[] = [];
  /** Why the search ended early, or covered too little. */
  interruption: string | null = null;
  endedBy: 'time-limit' | 'interrupt' | undefined;
  /** The last lines of the service when the time limit ended the search. */
  output: readonly string[] | undefined;
  readonly #news = new UnaccountedNews();
  #plan: CheckPlan;
  #bypassed: Bypassed | undefined;
  #isConcluded = false;
  #unlisted: ReadonlyMap<string, string> = new Map();
  #more: Iterator<Fault> | undefined;
  /** The first thing that has stopped the jobs. */
  #stop: { readonly cause: unknown; readonly job?: Job | undefined; readonly where?: string } | undefined;

  constructor(rig: Rig, ...others: readonly Rig[]) {
    this.jobs = [rig, ...others].map((each, at) => new Job(each, at + 1, (job, found) => this.#report(job, found)));
    this.rig = rig;
    this.feed = this.jobs[0]!.feed;
    this.profile = this.jobs[0]!.profile;
    this.#plan = emptyPlan(rig.settings);
  }

  get faults(): Attempted[] {
    return entriesOf(this.#plan).map((each) => {
      const outcomes = this.jobs.map(({ examiner }) => examiner.outcomes.get(faultName(each.fault)));
      // A job that repeats a violation may run a scenario that it has not taken.
      const outcome = outcomes[(each.job ?? 0) - 1] ?? outcomes.find((its) => its === 'fail');
      const reason = this.#bypassed?.reasons.get(faultName(each.fault));
      if (reason !== undefined && (outcome ?? each.outcome) === 'pass') return { ...each, outcome: 'untried', reason };
      return outcome === undefined ? each : { ...each, outcome };
    });
  }

  /** Those of a default check that the profile or the shard does not have. */
  get leftOut(): readonly Fault[] {
    return this.#plan.leftOut;
  }

  /** By kind of violation, and with `--all` by its cause too. */
  get found(): Map<string, Confirmed> {
    return new Map(this.jobs.flatMap(({ examiner }) => [...examiner.found]));
  }

  /** It has ended early, because the effects have to be learned again. */
  get hasSeenLateWork(): boolean {
    return this.#stop?.cause instanceof LateWorkError;
  }

  get tried(): number {
    return coverageOf(this.faults).tried;
  }

  /**
   * @param soakMs Tries only new random plans, for this long.
   * @throws CheckSetupError if the run without faults does not work.
   */
  async search(only?: Fault, soakMs?: number): Promise<void> {
    const { clock, settings } = this.rig;
    const interrupt = (): void => this.#stopAll(new InterruptedError());
    const stopReports = clock.every(REPORT_INTERVAL_MS, () => this.#report());
    settings.signal?.addEventListener('abort', interrupt);
    if (settings.signal?.aborted) interrupt();
    if (soakMs !== undefined) this.#plan = emptyPlan({ ...settings, isQuick: false });
    try {
      this.#report();
      const firsts = new Map<Job, Run>();
      await this.#onEach(this.jobs, async (job) => {
        Object.assign(job.profile, { isGraceful: only?.isGraceful, singleInstance: this.profile.singleInstance });
        this.#brief(job);
        firsts.set(job, await job.start());
      });
      if (this.#stop === undefined) await this.#tryAll(firsts, only, soakMs);
    } finally {
      stopReports();
      settings.signal?.removeEventListener('abort', interrupt);
    }
    this.#conclude((only ?? soakMs) === undefined);
  }

  async #tryAll(firsts: ReadonlyMap<Job, Run>, only: Fault | undefined, soakMs: number | undefined): Promise<void> {
    const [lead] = this.jobs as [Job];
    await requireSeparateState(this.jobs);
    if (soakMs !== undefined) this.#more = soakFaults(lead, this.rig.startedAtMs + soakMs);
    else if (only !== undefined) this.#plan = replayOf(this.#plan.view, only);
    else {
      const listing = enumerate(lead);
      this.#plan = planOf(this.#plan.view, listing, lead.suspicionsOf(firsts.get(lead)!));
      this.outOfReach.push(...listing.outOfReach);
      this.profile.gaps.push(...listing.gaps);
      this.#unlisted = listing.unlisted;
    }
    const obstacles = this.jobs.map((job) => whyUnusable(job, lead));
    this.outOfReach.push(...obstacles.flatMap((each) => each ?? []));
    const usable = this.jobs.filter((_, at) => obstacles[at] === undefined);
    const sizer = usable.find(({ number }) => measuresPace(nextStep(this.#plan, number)[0]));
    await this.#onEach(usable, async (job) => {
      let isOver = await job.examiner.examineBaseline(firsts.get(job)!);
      // The work of the other jobs would make the service look slower, and its backlog smaller.
      if (!isOver && sizer && sizer !== job) await job.rig.until(() => sizer.profile.isSized === true, SIZING_MS_MAX);
      while (!isOver) {
        job.rig.requireRunning();
        const step = this.#nextStepOf(job);
        if (step.type === 'end') return;
        isOver = await this.#carryOut(job, step);
      }
      this.#plan = endedBy(this.#plan, job.number);
      for (const each of this.jobs) if (this.#isSpare(each)) each.rig.interrupt();
    });
  }

  #nextStepOf(job: Job): Step {
    const { number, profile } = job;
    this.#plan = overlooking(this.#plan, number, profile.overlooked ?? []);
    const isSoaking = this.#plan.overlooked.length === 0 && !hasWork(this.#plan, number);
    const more: Fault | undefined = isSoaking ? this.#more?.next().value : undefined;
    if (more !== undefined) this.#plan = withScenario(this.#plan, more, number);
    const [step, plan] = nextStep(this.#plan, number, profile.singleInstance);
    this.#plan = plan;
    // During a run or its repeats, this would change how they are judged.
    if (plan.overlooked.length > 0) profile.overlooked = plan.overlooked;
    this.#brief(job);
    return step;
  }

  /** Returns true if the search is over. */
  async #carryOut(job: Job, step: Step): Promise<boolean> {
    if (step.type !== 'run') return step.type === 'probe' ? job.probe() : job.finalRead();
    const [result, report] = await job.run(step);
    this.#plan = afterRun(this.#plan, job.number, report);
    this.#brief(job);
    return job.examiner.examine(result);
  }

  /** Tells a job what the others have learned. */
  #brief({ profile }: Job): void {
    const { isQuick, deferred } = this.#plan;
    Object.assign(profile, { isQuick, deferred: new Set(deferred) });
    profile.messageMs ??= this.jobs.find((each) => each.profile.messageMs !== null)?.profile.messageMs ?? null;
  }

  /** The first error stops every job. Those that follow are its consequences. */
  async #onEach(jobs: readonly Job[], work: (job: Job) => Promise<void>): Promise<void> {
    const onError = (job: Job, error: unknown): unknown =>
      this.#isSpare(job) ? job.examiner.dropUnconfirmed(true) : this.#stopAll(error, job);
    await Promise.all(jobs.map((job) => work(job).catch((error: unknown) => onError(job, error))));
  }

  /** Whether a single job would have ended the search before this one's scenario. */
  #isSpare({ number }: Job): boolean {
    return rankOf(this.#plan, number) >= (this.#plan.endsAt ?? Infinity);
  }

  #stopAll(cause: unknown, job?: Job): void {
    if (this.#stop === undefined && cause instanceof TimeLimitError) {
      this.#stop = { cause, job, where: whereabouts(job!) };
      this.output = lastOutputOf(job!.rig);
    }
    // After that, any other error is a consequence of the killed instances.
    this.#stop ??= { cause: job?.rig.direct.error ?? cause, job };
    for (const { rig } of this.jobs) rig.interrupt();
  }

  /** After `search` has thrown: concludes from what was tried until then. */
  abandon(reason: string): void {
    if (this.#isConcluded) this.interruption = reason;
    else this.#conclude(false, reason);
  }

  #conclude(isComplete: boolean, ending = this.#ending()): void {
    const { jobs, rig } = this;
    this.#keepEarliest();
    if (isComplete && this.leftOut.length === 0 && this.found.size === 0 && ending === null)
      this.#checkExpectedTopics();
    this.#isConcluded = true;
    const bypasses = new Set(jobs.map((job) => job.finish(this.faults.length > 0)));
    for (const other of jobs.slice(1)) if (currentOf(this.#plan, other.number)) rig.accounts.addAll(other.rig.accounts);
    const hasReference = this.found.size === 0 && !(this.#stop?.cause instanceof NoReferenceError);
    const hits = jobs.map((job) => ({ rig: job.rig, hits: job.examiner.imitations.hits }));
    const bypassed = hasReference ? bypassedIn(hits, this.faults) : undefined;
    // It is also why the faults at that write were never reached.
    const isBypassed = bypassed?.isDecisive === true && (ending === null || ending === coverageOf(this.faults).gap);
    this.#bypassed = bypassed;
    if (bypassed !== undefined && !isBypassed) this.profile.gaps.push(bypassed.text);
    if (hasReference && !isBypassed) this.profile.gaps.push(...ruleGapsOf(rig));
    const reasons = isBypassed ? [bypassed.text] : [ending, (hasReference || this.found.size > 0) && rig.accounts.gap];
    this.interruption =
      [...bypasses, ...reasons].filter(Boolean).join(' ') || (hasReference ? majorityGapOf(jobs) : null);
    const kinds = (isComplete ? rig.settings.faults.selected : []).map(
      (kind) => [kind, this.#unlisted.get(kind)] as const,
    );
    const doses = leftOutDoses(
      this.faults.map(({ fault }) => fault),
      this.leftOut,
    );
    if (doses !== undefined)
      this.outOfReach.push(`${rig.settings.part === undefined ? 'In the quick profile' : 'In this shard'}: ${doses}`);
    this.outOfReach.push(
      ...untriedLines(this.faults, this.#plan, new Map(kinds)),
      ...new Set(jobs.flatMap(({ profile }) => profile.notes)),
    );
  }

  /** Of the jobs that have found the same thing, the one whose scenario comes first reports it, if it could repeat it. */
  #keepEarliest(): void {
    const { taken, endsAt = Infinity } = this.#plan;
    const all = this.jobs.flatMap(({ examiner, number }) => {
      if (this.rig.settings.isBrief && rankOf(this.#plan, number) > endsAt) examiner.found.clear();
      return [...examiner.found].map(([key, { run, reproduced }]) => {
        const rank = taken.find(({ fault }) => faultName(fault) === faultName(run.fault))?.rank ?? -1;
        return { examiner, key, rank, doubt: Number(reproduced === 0) };
      });
    });
    all.sort((a, b) => a.doubt - b.doubt || a.rank - b.rank);
    for (const [, ...later] of groupBy(all, ({ key }) => key).values())
      for (const { examiner, key } of later) examiner.giveUp(key);
    const copied = [...this.found.values()].map(({ sighting }) => sighting).filter(needsCopy);
    for (const { examiner } of this.rig.settings.all ? [] : this.jobs)
      for (const [key, { sighting }] of examiner.found)
        if (!needsCopy(sighting) && copied.some((each) => isSameBug(each, sighting))) examiner.giveUp(key);
  }

  /**
   * Why the search ended early or covered too little. Drops the findings that its end has left unconfirmed.
   * @throws What has stopped a job, unless it only makes the check inconclusive.
   */
  #ending(): string | null {
    if (this.#stop === undefined) {
      if (this.#plan.endsAt !== undefined) return null;
      const gaps = this.jobs.map(
        ({ profile, rig, examiner }) => profile.gap ?? examiner.imitations.gap ?? rig.broker.incompatibility,
      );
      return gaps.find((each) => each !== undefined) ?? this.#coverageGap();
    }
    const { cause, job, where } = this.#stop;
    const stalls = this.jobs
      .flatMap(({ examiner }) => examiner.dropUnconfirmed())
      .map((each) => ` A stall after ${faultName(each)} was not confirmed.`)
      .join('');
    if (cause instanceof OffLimitsError) {
      if (cause.dependency === undefined) throw cause;
      // The warning of the bypass has the advice.
      return cause.message.split('\n')[0]!;
    }
    if (cause instanceof LateWorkError || cause instanceof NoReferenceError) return cause.message;
    if (cause instanceof UnreadableError) return `The effects could not be read: ${cause.message}`;
    if (cause instanceof OverflowError) return `A run could not be judged, because it had ${cause.message}.`;
    if (cause instanceof InterruptedError) {
      this.endedBy = 'interrupt';
      return `The check was interrupted.${stalls}`;
    }
    if (!(cause instanceof TimeLimitError)) throw this.jobs.length > 1 ? errorOfJob(cause, job!) : cause;
    this.endedBy = 'time-limit';
    return `The time limit of ${this.rig.settings.timeLimitMs / 1000} s ended the search ${where}.${stalls} Raise --time-limit.`;
  }

  /** A shard may have only faults that do not apply to the service. The other shards then decide. */
  #coverageGap(): string | null {
    const { view, leftOut, open } = this.#plan;
    if (open.length > 0) throw new Error(`No job has taken ${faultName(open[0]!.fault)}`);
    if (view.replay !== undefined && this.tried === 0)
      return 'No fault could be tried. If a fix has changed the requests of the service, check it without --replay.';
    const hasOtherShards = view.part !== undefined && leftOut.length > 0;
    return hasOtherShards && this.faults.every(({ isImpossible }) => isImpossible) ? null : coverageOf(this.faults).gap;
  }

  /** @throws CheckSetupError if `--expect` names a topic that is no effect, and that no fault led to. */
  #checkExpectedTopics(): void {
    const effects = judgedNames(this.rig);
    const known = [...effects, ...this.jobs.flatMap(({ rig }) => rig.deadLetters.occasionalTopics.map(titleOf))];
    const unknown = [...this.rig.settings.expectations.keys()].find(
      (pattern) => destinationIn(pattern) !== undefined && !known.some((name) => names(pattern, name)),
    );
    if (unknown !== undefined)
      throw new CheckSetupError(`--expect ${unknown}: there is no such effect. The effects are ${effects.join(', ')}.`);
  }

  #report(job = this.jobs[0]!, finding?: EarlyFinding): void {
    const { onProgress } = this.rig.settings;
    if (onProgress === undefined) return;
    // The accounts are incomplete until the faults begin, and do not matter after a violation.
    const isDue = job.activity.type === 'injecting' && this.found.size === 0;
    const active = this.jobs.filter(({ activity }) => activity.type !== 'baseline');
    const open = ({ rig }: Job) =>
      rig.masked(rig.accounts.rows.filter(({ status, name }) => status === 'unaccounted' && !isAtomic(rig, name)));
    const notice = isDue && (this.#news.bypass(bypassNoticeOf(job.rig)) ?? this.#news.next(active.flatMap(open)));
    onProgress({ ...progressOf(this.#plan, this.jobs, job, finding), ...(notice && { notice }) });
  }
}

function measuresPace(step: Step): boolean {
  return step.type === 'run' && definitionOf(step.fault.kind)?.measuresPace === true;
}
