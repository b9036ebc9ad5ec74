/** One rig at work. It carries out the steps of the plan, and examines its own runs. */

import { definitionOf, pluginOf } from '../faults/list.ts';
import { initialProfile, type Profile, type Search } from '../faults/profile.ts';
import { type Entry, overdueIn } from '../judge/ledger.ts';
import { policyOf } from '../judge/policy.ts';
import { warningKindOf } from '../judge/sightings.ts';
import { type Suspicion, suspicionsOf } from '../judge/suspicions.ts';
import type { EarlyFinding } from '../options.ts';
import { type Fault, faultName, NO_FAULT } from '../plan/fault.ts';
import type { RunStep } from '../plan/next.ts';
import type { RunReport } from '../plan/plan.ts';
import type { RetryPolicy } from '../result.ts';
import { unreadable } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { accountForWrites } from '../run/accounting.ts';
import { baseline } from '../run/baseline.ts';
import { reportBypasses } from '../run/bypasses.ts';
import { isStrictAbout } from '../run/case.ts';
import { fullSizeOf, type Run, run } from '../run/run.ts';
import { auditBackground, awaitSlowBackground } from '../run/slow-background.ts';
import { Feed } from '../sources/feed.ts';
import type { Activity } from '../symptom.ts';
import { hitIn } from './control/bypassed.ts';
import { Examiner } from './examiner.ts';

export class Job implements Search {
  /** From 1. */
  readonly number: number;
  readonly rig: Rig;
  readonly feed: Feed;
  readonly profile: Profile;
  readonly examiner: Examiner;
  /** By dependency. */
  readonly policies = new Map<string, RetryPolicy>();
  activity: Activity = { type: 'baseline' };
  /** When it began its latest scenario, in real time. */
  scenarioAtMs = 0;
  readonly #report: (activity: Activity, finding?: EarlyFinding) => void;
  /** The writes under all faults but the last ones have been accounted for. */
  #hasAccounted = false;

  /** @param onActivity Called when `activity` has changed. */
  constructor(rig: Rig, number: number, onActivity: (job: Job, finding?: EarlyFinding) => void) {
    this.number = number;
    this.rig = rig;
    this.feed = new Feed(rig);
    this.profile = initialProfile(rig.settings.stuckTimeoutMs);
    this.#report = (activity, finding) => {
      this.activity = activity;
      onActivity(this, finding);
    };
    this.examiner = new Examiner(this, this.#report);
  }

  /** @throws CheckSetupError if the run without faults does not work. */
  async start(): Promise<Run> {
    const first = await baseline(this);
    this.rig.direct.endBaseline();
    return first;
  }

  async run({ fault: listed, mayKill, keepsPair, isFollowed }: RunStep): Promise<[Run, RunReport]> {
    const { rig, profile } = this;
    const watches = mayKill && this.#isWatched(listed) ? '*' : undefined;
    const fault = rig.settings.replay === undefined ? { ...listed, watches } : listed;
    const isWarning = warningKindOf(fault.kind) !== undefined && !isStrictAbout(fault, rig);
    // A warning is not worth a long wait.
    const patience = isWarning ? { stuckMs: profile.stuckMs / 2, startsMax: rig.settings.services.length + 1 } : {};
    const beganMs = rig.clock.real();
    this.scenarioAtMs = beganMs;
    this.#report({ type: 'injecting', fault: faultName(fault) });
    const options = { keepsPair, isFollowed, patience };
    const result = await run(this, fault, fullSizeOf(fault, this), this.examiner.since, options);
    rig.requireRunning();
    this.#notePolicy(result);
    this.examiner.imitations.hits.set(faultName(listed), hitIn(result));
    const { hasFired, skipped, confirmed, sightings, isUnprobed = false, proposals = [] } = result;
    const measured = { ms: rig.clock.real() - beganMs, startMs: rig.startMs, hasSightings: sightings.length > 0 };
    const suspicions = this.suspicionsOf(result);
    return [result, { hasFired, skipped, confirmed, isUnprobed, proposals, suspicions, ...measured }];
  }

  /** Shows whether the service works after the last fault. Returns true if the search is over. */
  async probe(): Promise<boolean> {
    const { examiner, rig } = this;
    return examiner.examine(await run(this, NO_FAULT, rig.settings.partitions, examiner.since, { isFollowed: true }));
  }

  /** Returns true if the search is over. */
  async finalRead(): Promise<boolean> {
    await this.rig.stores?.refresh(true).catch(unreadable);
    const isOver = await this.examiner.finalRead();
    accountForWrites(this.rig, this.#hasAccounted);
    if (!this.#hasAccounted) await auditBackground(this.rig);
    this.#hasAccounted = true;
    if (this.examiner.found.size === 0 && !this.profile.isBlocked) await awaitSlowBackground(this);
    return isOver;
  }

  /** The messages that lacked an effect at the latest read, for longer than the run without faults explains. */
  get overdue(): Entry[] {
    return overdueIn(this.profile.ledger, this.profile.lossGraceMs);
  }

  suspicionsOf({ history }: Run): Suspicion[] {
    // Concurrent work is safe if no acknowledgement covers another message.
    const isCumulative = this.rig.broker.acknowledgements?.isCumulative ?? true;
    const all = [...this.profile.suspicions.splice(0), ...suspicionsOf(history)];
    return all.filter(({ rule }) => rule !== 'overlap' || isCumulative);
  }

  /** Completes the warnings and the accounts. Returns why a pass is inconclusive, if it is. */
  finish(hasFaults: boolean): string | undefined {
    if (!this.#hasAccounted && hasFaults) accountForWrites(this.rig);
    const gap = reportBypasses(this);
    this.profile.warnings.push(...(this.rig.broker.warnings ?? []));
    return gap;
  }

  #notePolicy({ fault: { kind, service, variant }, history }: Run): void {
    const policy = definitionOf(kind)?.showsPolicy && variant === undefined ? policyOf(history) : undefined;
    const target = [service, policy?.target].filter(Boolean).join('/');
    if (policy !== undefined) this.policies.set(target, { ...policy, target });
  }

  /** A fault that is a kill needs no second one. */
  #isWatched({ kind, watches }: Fault): boolean {
    const { faults, expect } = this.rig.settings;
    const allowsCrashes = faults.combined.some((each) => definitionOf(each)?.confirms === 'early-acknowledgement');
    const { kills, phase } = pluginOf(kind);
    return allowsCrashes && expect !== 'at-most-once' && kills === undefined && (phase !== 'last' || !!watches);
  }
}
