/** Tells the caller of a check how far its jobs are. */
import { coverageOf } from '../judge/coverage.ts';
import type { CheckProgress, EarlyFinding } from '../options.ts';
import { secondsLeftOf } from '../plan/estimate.ts';
import { type CheckPlan, entriesOf, isDue } from '../plan/plan.ts';
import type { Activity } from '../symptom.ts';
import type { Job } from './job.ts';

/** @param job The one whose activity is shown, unless another is examining a finding. */
export function progressOf(plan: CheckPlan, jobs: readonly Job[], job: Job, finding?: EarlyFinding): CheckProgress {
  const { rig, activity } = jobs.find(({ activity: { type } }) => type === 'examining' || type === 'repeating') ?? job;
  const { all, replay } = plan.view;
  const entries = entriesOf(plan);
  const left = entries.filter((each) => each.outcome === 'untried' && !each.reason && isDue(plan, each));
  const hasFound = jobs.some(({ examiner, profile }) => examiner.found.size > (profile.overlooked?.length ?? 0));
  const isSearching = left.length > 0 && (!hasFound || all === true) && replay === undefined;
  // How long one fault takes is up to the service. Only over many does it average out.
  const seconds = secondsLeftOf(
    left.map(({ fault }) => fault),
    job,
  );
  const shown: Activity = activity.type === 'baseline' && !rig.isUp ? { type: 'starting' } : activity;
  // The first job that sees a finding announces it, and the last one withdraws it.
  const isNews = finding && !jobs.some((each) => each !== job && each.examiner.hasAnnounced(finding.kind));
  return {
    tried: coverageOf(entries).tried,
    total: entries.length,
    text: textOf(shown),
    activity: shown,
    ...(isSearching && { secondsLeft: Math.round(seconds / Math.min(jobs.length, left.length)) }),
    ...(isNews && { finding: job.rig.masked(finding) }),
  };
}

function textOf(activity: Activity): string {
  switch (activity.type) {
    case 'starting-broker':
      return 'starting the broker';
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
