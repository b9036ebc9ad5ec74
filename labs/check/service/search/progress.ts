/** Tells the caller of a check how far its jobs are. */

import { coverageOf } from '../judge/coverage.ts';
import { REASONS } from '../judge/deadlines.ts';
import type { CheckProgress, EarlyFinding } from '../options.ts';
import { estimateMsOf, paceOf } from '../plan/estimate.ts';
import { faultTitle } from '../plan/fault.ts';
import { type CheckPlan, currentOf, entriesOf, isDue } from '../plan/plan.ts';
import { withStubNames } from '../rig/stub-names.ts';
import type { Activity } from '../symptom.ts';
import { TIMER_MS } from '../timing.ts';
import type { Job } from './job.ts';
import { awaitedBy } from './time-limit.ts';

/** @param job The one whose activity is shown, unless another is examining a finding. */
export function progressOf(plan: CheckPlan, jobs: readonly Job[], job: Job, finding?: EarlyFinding): CheckProgress {
  const subject = jobs.find(({ activity: { type } }) => type === 'examining' || type === 'repeating') ?? job;
  const { rig, activity } = subject;
  const entries = entriesOf(plan);
  const isSearching = activity.type === 'injecting' && plan.endsAt === undefined && plan.view.replay === undefined;
  const shown: Activity = activity.type === 'baseline' && !rig.isUp ? { type: 'starting' } : activity;
  // The first job that sees a finding announces it, and the last one withdraws it.
  const isNews = finding && !jobs.some((each) => each !== job && each.examiner.announcer.has(finding.kind));
  const named = (text: string): string => withStubNames(text, rig.settings.stubNames);
  return {
    tried: coverageOf(entries).tried,
    total: entries.length,
    text: named(detailOf(subject, shown) ?? textOf(shown)),
    activity: shown,
    ...(isSearching && { secondsLeft: secondsLeftOf(plan, jobs) }),
    ...(isNews && { finding: job.rig.masked({ ...finding, text: named(finding.text) }) }),
  };
}

/** How long one fault takes is up to the service. The finished ones show how far off the estimates are. */
function secondsLeftOf(plan: CheckPlan, jobs: readonly Job[]): number {
  const [lead] = jobs as [Job];
  const finished = plan.taken.filter(({ tries }) => tries > 0);
  const pace = paceOf(finished, lead);
  const running = jobs.map(({ number, rig, scenarioAtMs }) => {
    const current = currentOf(plan, number);
    if (current === undefined || current.tries > 0 || current.reason !== undefined) return 0;
    return Math.max(0, pace * estimateMsOf(current.fault, lead) - (rig.clock.real() - scenarioAtMs));
  });
  const open = plan.open.filter((each) => isDue(plan, each)).map(({ fault }) => pace * estimateMsOf(fault, lead));
  const all = [...running, ...open];
  return Math.ceil(Math.max(1, ...all, all.reduce((sum, ms) => sum + ms) / jobs.length) / 1000);
}

/** Explains a wait that the estimate does not include. */
function detailOf(job: Job, activity: Activity): string | undefined {
  const { rig, profile } = job;
  if (activity.type === 'baseline' && (rig.settings.hasLateWork || profile.hasLateWork))
    return 'learning again, because the service works on a timer (a shorter interval speeds up the check)';
  // A grade has none of the options that the reasons name.
  const why = profile.ledger.deadline && !rig.settings.isBrief ? ` (${REASONS[profile.ledger.deadline.name]})` : '';
  if (activity.type === 'waiting')
    return rig.masks.wording(`waiting up to ${activity.seconds} s for ${awaitedBy(job)}${why}`);
  const silentMs = Math.min(rig.now() - rig.conversation.activeAtMs, rig.clock.real() - job.scenarioAtMs);
  if (activity.type !== 'injecting' || rig.isFaultActive || silentMs < TIMER_MS + profile.workMs) return undefined;
  return rig.masks.wording(`waiting for ${awaitedBy(job)} after ${textOf(activity)}${why}`);
}

function textOf(activity: Activity): string {
  switch (activity.type) {
    case 'starting-broker':
      return 'starting the broker';
    case 'starting':
      return 'starting the service';
    case 'baseline':
      return 'learning what the service does without faults';
    case 'injecting':
      return faultTitle(activity.fault);
    case 'examining':
      return `looking into a possible violation (${activity.kind})`;
    case 'repeating':
      return `reproducing the violation (${activity.kind}) ${activity.fault === 'none' ? 'without a fault' : `with ${faultTitle(activity.fault)}`}`;
    case 'waiting':
      return `waiting up to ${activity.seconds} s for effects that are missing or late`;
  }
}
