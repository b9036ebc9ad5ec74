/** Builds the result from a finished search. It is masked as a whole. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { isToBroker } from '../broker-terms.ts';
import { retiresGracefully } from '../faults/instances.ts';
import { limitsOf, reachOf } from '../faults/limits.ts';
import { definitionOf, kindsOn, pluginOf } from '../faults/list.ts';
import type { Profile } from '../faults/profile.ts';
import { covers, hasEffects, isAccepted, namesEffect, type Subject } from '../judge/accepted.ts';
import { brokenBy, coverageOf, guaranteesOf } from '../judge/coverage.ts';
import { bySeverity, type Finding } from '../judge/verdict.ts';
import type { AcceptEntry } from '../options.ts';
import { type Fault, faultName } from '../plan/fault.ts';
import type { AcceptResult, ServiceResult, Violation, Warning } from '../result.ts';
import { expectedOf, judgedEffects, judgedNames } from '../run/accounting.ts';
import { otherOutcomesOf, outcomeLines } from '../search/control/bypassed.ts';
import { byCopy } from '../search/extent.ts';
import type { Job } from '../search/job.ts';
import type { Confirmed } from '../search/repeat.ts';
import type { FaultSearch } from '../search/search.ts';
import { hasFaults } from '../setup/accept.ts';
import { OBSTACLES, type Obstacle } from '../symptom.ts';
import { REACTION_MS } from '../timing.ts';
import { adviceFor } from './advice.ts';
import { avoidableWarningOf, distinctWarnings, withRoutineDuplicates } from './avoidable.ts';
import { clientOf } from './clients.ts';
import { untoldBeside } from './diagnosis.ts';
import { firstOffsetLines } from './existing-data.ts';
import { explained, quotable, warningOf } from './explain.ts';
import { limitGaps, limitWarnings } from './limits.ts';
import { blockedWarnings } from './network.ts';
import { overdueLines, overdueOf, withOverdue } from './overdue.ts';
import { cutLogLine, storyOf } from './story.ts';
import { unrepeatedWarningOf } from './unrepeated.ts';
import { violationLine } from './wording.ts';

const NO_ORDER =
  'The order was not judged, because no effect shows one. For --ordered, judge rows, records or requests with the id.';

export function resultOf(
  search: FaultSearch,
  tokenFor: (fault: Fault) => string,
  discovered: readonly string[],
): ServiceResult {
  const { rig, jobs, profile, faults, interruption } = search;
  const all = <T>(of: (job: Job) => Iterable<T>): T[] => jobs.flatMap((job) => [...of(job)]);
  const most = (of: (job: Job) => number): number => Math.max(...jobs.map(of));
  const sum = (of: (job: Job) => number): number => jobs.reduce((total, job) => total + of(job), 0);
  const { settings } = rig;
  const client = clientOf(rig.conversation.traits.clientNames, rig.framework);
  const excused = all(({ examiner }) => examiner.excused.values());
  const causes = all(({ examiner }) => examiner.causes);
  const isNew = (subject: Subject): boolean => !isAccepted(subject, rig.accept);
  const replayOf = (fault: Fault): string =>
    tokenFor({
      ...fault,
      ...(retiresGracefully(search) && { isGraceful: true }),
      ...(profile.hasLateWork && { hasLateWork: true }),
    });
  const violationOf = (confirmed: Confirmed, told: readonly Confirmed[] = []): Omit<Violation, 'headline'> => {
    const { run, sighting, reproduced, attempts, control } = confirmed;
    const job =
      jobs.length > 1 && jobs.find(({ examiner }) => [...examiner.found.values()].some((each) => each === confirmed));
    const isFaultless = !sighting.history.some(({ type }) => type === 'fault');
    const findings = [
      ...sighting.findings.map((each) => ({ ...each, under: run.fault.kind })),
      ...excused.filter((each) => each.kind === sighting.kind && isNew(each)),
    ];
    const seenUnder = [...groupBy(findings, ({ effect }) => effect ?? '')].map(([effect, own]) => ({
      effect: effect || null,
      faults: [...new Set(own.map(({ under }) => under))],
    }));
    return {
      ...explained(quotable(sighting, rig), client?.name, settings, untoldBeside(sighting, told, causes)),
      effects: [...new Set(findings.flatMap(({ effect }) => effect ?? []))],
      ...(hasFaults(sighting.kind) && { seenUnder }),
      ...(job && { job: job.number }),
      reproduced,
      attempts,
      ...(control && { control }),
      replay: replayOf(run.fault),
      messages: Math.min(run.size, run.batch.length),
      ...(isFaultless && { log: (run.output ?? []).map(cutLogLine) }),
    };
  };
  const confirmed = [...search.found.values()].sort(
    (a, b) => bySeverity(a.sighting, b.sighting) || byCopy(a.sighting, b.sighting) || b.reproduced - a.reproduced,
  );
  const violations = confirmed
    .map((each) => violationOf(each, confirmed))
    .map((each) => ({ ...each, headline: violationLine(settings, each) }));
  const warned = all(({ examiner }) => examiner.warned).map(
    (each): Warning => ({ ...warningOf(quotable(each.sighting, rig), client?.name), replay: violationOf(each).replay }),
  );
  const { tried, total } = coverageOf(faults);
  const { outageMs, brokerOutageMs, backlog } = reachOf(jobs);
  const { pollIntervalMs } = rig.conversation.traits;
  const retries = all(({ policies }) => policies.values());
  const serviceLimits = limitsOf(
    jobs,
    retries,
    violations.map(({ causeId }) => causeId),
  );
  const ordered = all(({ examiner }) => examiner.evidence.ordered);
  const unordered = judgedNames(rig).filter((name) => !ordered.includes(name));
  const lacksOrder = settings.ordered === true && ordered.length === 0 && violations.length === 0;
  const gaps = [
    ...new Set(all((job) => job.profile.gaps)),
    ...limitGaps(serviceLimits, settings.lang),
    ...(lacksOrder ? [NO_ORDER] : []),
  ];
  const totalMs = rig.clock.real() - rig.startedAtMs;
  const startup = sum((job) => job.rig.spentMs.startup) / jobs.length;
  const inFaults = sum((job) => job.rig.spentMs.faults) / jobs.length;
  const broken = brokenBy(confirmed.map(({ sighting }) => sighting));
  const avoidable = all(({ examiner }) => examiner.avoidable.findings).map((each) => ({
    ...avoidableWarningOf(each, settings),
    replay: replayOf(each.fault),
  }));
  const footprint = rig.footprint.result;
  const noted = [
    ...blockedWarnings(footprint),
    ...limitWarnings(serviceLimits, settings.lang),
    ...distinctWarnings(avoidable, violations),
    ...new Map(all((job) => warningsOf(job, client?.name)).map((each) => [each.text, each])).values(),
  ];
  const failsOnWarning = settings.strict === true && noted.some(isNew);
  const warnings = [...noted, ...warned];
  const deadLetters = all(({ feed }) => feed.sent).filter(({ deadLetter }) => deadLetter !== undefined);
  const excludedKinds = kindsOn(settings.brokerDefinition).filter((kind) => !settings.faults.selected.includes(kind));
  const repeatedKeys = sum(({ rig }) => (rig.http?.repeatedKeys ?? 0) + rig.httpRoutes.repeatedKeys);
  const overdue = overdueOf(jobs);
  const otherOutcomes = otherOutcomesOf(jobs);
  const result: ServiceResult = {
    verdict:
      violations.length > 0 ? 'fail' : interruption === null ? (failsOnWarning ? 'fail' : 'pass') : 'inconclusive',
    violations,
    warnings: warnings.filter(isNew),
    accepted: acceptResultsOf(search, [...excused, ...warnings]),
    profile: settings.isQuick ? 'quick' : 'default',
    ...(jobs.length > 1 && { jobs: jobs.length }),
    ...(settings.part && { shard: `${settings.part.index}/${settings.part.count}` }),
    ...(settings.lang && { lang: settings.lang }),
    leftOut: search.leftOut.map(faultName),
    ...(settings.replay !== undefined && { isReplay: true }),
    ...(excludedKinds.length > 0 && { excludedKinds }),
    deadLetters: deadLetters.length,
    badDeadLetters: deadLetters.filter(({ isPoison, isAborted }) => isPoison && !isAborted).length,
    effects: withRoutineDuplicates(
      withOverdue(
        guaranteesOf(
          judgedEffects(rig).map((each) => expectedOf(each, rig)),
          [...broken, ...excused.map((each) => ({ ...each, isAccepted: !isNew(each) }))],
          all(({ examiner }) => examiner.evidence.deviations),
        ),
        overdue,
      ),
      avoidable.filter(isNew),
    ),
    unjudged: rig.accounts.rows,
    retries,
    serviceLimits,
    faults: { tried, total },
    limits: {
      outageSeconds: secondsOf(outageMs),
      ...(brokerOutageMs > 0 && { brokerOutageSeconds: secondsOf(brokerOutageMs) }),
      backlogMessages: backlog,
      uptimeSeconds: Math.floor(most((job) => job.rig.uptimeMs) / 1000),
      lateSeconds: secondsOf(most(({ examiner }) => examiner.overdue.waitedMs)),
      ...(Number.isFinite(pollIntervalMs) && { pollIntervalSeconds: secondsOf(pollIntervalMs) }),
    },
    seconds: secondsOf(totalMs),
    service: settings.service,
    commands: settings.services.map(({ command }) =>
      typeof command === 'string' ? command : command.map(shellWord).join(' '),
    ),
    discovered: [
      ...discovered,
      ...(rig.broker.notes ?? []),
      ...firstOffsetLines(rig),
      ...outcomeLines((jobs.find((job) => job.rig.outcomes.known.length > 0) ?? search).rig),
      ...rig.conversation.wire.caveats,
      ...new Set(all((job) => job.rig.deadLetters.guesses)),
      ...(violations.some(({ kind, fault }) => kind === 'stuck' && fault === 'none') ? [] : timerHintOf(profile)),
    ],
    expect: settings.expect,
    ordered: settings.ordered ?? false,
    ...(settings.ordered && { unordered }),
    ...(settings.sequence === undefined ? {} : { sequenceLength: settings.sequence.length }),
    client: client?.title ?? null,
    ...(rig.broker.title && { broker: rig.broker.title }),
    reason:
      violations.length > 0 || interruption === null ? null : [interruption, ...jobs.flatMap(overdueLines)].join(' '),
    ...(overdue.length > 0 && { overdue }),
    ...(violations.length === 0 && reasonIdOf(search)),
    ...(search.endedBy === 'time-limit' && { hasTimedOut: true, output: search.output! }),
    ...(search.endedBy === 'interrupt' && { isInterrupted: true }),
    runs: faults.map(({ fault, outcome, reason, ms }) => ({
      fault: faultName(fault),
      kind: fault.kind,
      description: descriptionOf(fault, rig),
      outcome,
      ...(reason !== undefined && outcome === 'untried' && { reason, reasonId: obstacleOf(reason) }),
      seconds: secondsOf(ms),
    })),
    points: Object.fromEntries(
      profile.points.flatMap(({ point, label, protocol, service }) =>
        isToBroker({ protocol }) || label === '' ? [] : [[service ? `${service}/${point}` : point, label]],
      ),
    ),
    outOfReach: [...gaps, ...search.outOfReach, ...new Set(excused.flatMap(maskedLossOf))],
    gaps,
    time: {
      ...{ startup: secondsOf(startup), faults: secondsOf(inFaults), other: secondsOf(totalMs - startup - inFaults) },
      ...(rig.broker.serverMs && { server: secondsOf(rig.broker.serverMs) }),
    },
    starts: sum((job) => job.rig.starts),
    exits: sum((job) => job.rig.exits),
    ...(repeatedKeys > 0 && { repeatedKeys }),
    ...(otherOutcomes && { otherOutcomes }),
  };
  return { ...jobs.reduce((masked, job) => job.rig.masked(masked), result), ...footprint };
}

function warningsOf({ rig, profile, examiner }: Job, client: string | undefined): Warning[] {
  const noted = profile.warnings.map((each) => {
    const advice = each.kind === 'offset-reset' && rig.settings.services.length === 1 && adviceFor(each.kind, client);
    return advice ? { ...each, fix: advice.fix } : each;
  });
  return [
    ...noted,
    ...examiner.unrepeated.map((each) => ({
      ...unrepeatedWarningOf(each),
      story: storyOf(quotable(each.sighting, rig)),
    })),
  ];
}

function reasonIdOf({ endedBy, interruption, faults }: FaultSearch): Pick<ServiceResult, 'reasonId'> {
  if (endedBy !== undefined) return { reasonId: endedBy };
  return interruption !== null && interruption === coverageOf(faults).gap ? { reasonId: 'coverage' } : {};
}

function obstacleOf(reason: string): Obstacle | undefined {
  return (Object.keys(OBSTACLES) as Obstacle[]).find((name) => OBSTACLES[name] === reason);
}

function acceptResultsOf({ rig, leftOut, found, interruption }: FaultSearch, seen: readonly Subject[]): AcceptResult[] {
  const { replay, faults } = rig.settings;
  const hasAllFaults =
    leftOut.length === 0 &&
    replay === undefined &&
    faults.selected.length === kindsOn(rig.settings.brokerDefinition).length;
  const isComplete = hasAllFaults && found.size === 0 && interruption === null;
  const effects = judgedNames(rig);
  const statusOf = (entry: AcceptEntry): AcceptResult['status'] => {
    if (seen.some((each) => covers(entry, each))) return 'occurred';
    if (hasEffects(entry) && effects.length > 0 && !effects.some((name) => namesEffect(entry, name)))
      return 'no-such-effect';
    return isComplete ? 'gone' : 'not-seen';
  };
  return rig.accept.map((entry) => {
    const seenUnder = [...new Set(seen.flatMap((each) => (covers(entry, each) && each.under) || []))];
    return {
      ...entry,
      status: statusOf(entry),
      ...(hasFaults(entry.kind) && { seenUnder }),
    };
  });
}

function timerHintOf({ workMs }: Profile): string[] {
  if (workMs <= 2 * REACTION_MS) return [];
  return [
    `The service takes about ${Math.round(workMs / 1000)} s for a few messages, and every fault waits for that. If it flushes or polls on a timer, shorten the interval for a faster check.`,
  ];
}

function maskedLossOf({ kind, effect, isAnonymous }: Finding): string[] {
  if (kind !== 'duplicated' || !isAnonymous) return [];
  return [`A loss only in ${effect}, under a fault that also duplicates there. In a sum, the two cancel out.`];
}

function descriptionOf({ kind, variant = '', plan }: Fault, rig: FaultSearch['rig']): string {
  const plugin = pluginOf(kind);
  const description = (rig.supports('groups') ? undefined : plugin.queueDescription) ?? plugin.description;
  if (plan !== undefined)
    return `${plan.instances > 1 ? description : 'Faults overlap while one instance gets steady traffic.'} This plan: ${[...new Set(plan.steps.map((each) => each.kind))].join(', ')}.`;
  return definitionOf(kind)?.variantDescriptions?.[variant] ?? description;
}

function secondsOf(ms: number): number {
  return Math.round(ms / 100) / 10;
}
