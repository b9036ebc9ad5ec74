/**
 * Judges a saved history, with the functions that judge a live check.
 *
 * Invariant: with other guarantees, the verdict is a pass only if no run of the check deviated from them, and the check
 * did not stop early.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { brokenBy, guaranteesOf } from '../judge/coverage.ts';
import { concluded, effectFindingsIn, isAlike, readingsIn } from '../judge/deviations.ts';
import { acceptedIn, Evidence, isOfCopies } from '../judge/evidence.ts';
import { type Event, eventsOf, finalReadOf, scenarioOf } from '../judge/history.ts';
import { mustRepeat, type Sighting, sightingsFrom, sightingsIn, weigh } from '../judge/sightings.ts';
import { bySeverity, violationsOf } from '../judge/verdict.ts';
import { distinctWarnings, withRoutineDuplicates } from '../report/avoidable.ts';
import { untoldBeside } from '../report/diagnosis.ts';
import { type Explained, explained, warningOf } from '../report/explain.ts';
import { withOverdue } from '../report/overdue.ts';
import { violationLine } from '../report/wording.ts';
import type { EffectResult, ServiceResult, Violation } from '../result.ts';
import { gapOf } from '../rig/accounts.ts';
import { names } from '../rig/expectations.ts';
import { byCopy } from '../search/extent.ts';
import { type Choices, Chosen } from './choices.ts';
import type { SavedHistory, SavedRun, Summary } from './saved-history.ts';

const ONLY_READ = 'A history can be judged only by what its check read.';
const EARLIER_RELEASE = 'This history is from an earlier release, and has only the effects that were judged.';

export interface Judgment
  extends Pick<ServiceResult, 'verdict' | 'service' | 'warnings' | 'reason' | 'accepted' | 'lang'>,
    Pick<ServiceResult, 'effects' | 'sequenceLength'>,
    Partial<Pick<ServiceResult, 'unjudged' | 'serviceLimits'>> {
  readonly violations: readonly (Explained &
    Pick<Violation, 'headline' | 'reproduced' | 'attempts'> & {
      /** False if only the given flags make it a violation, or the one to show, so that the check did not repeat it. */
      readonly isRepeated?: false;
    })[];
  /** What the runs show of the effects in `unjudged` that were read nevertheless. */
  readonly notJudged: readonly Omit<EffectResult, 'expected'>[];
}

/** @throws CheckSetupError if one of the choices is invalid, or names nothing that can be judged. */
export function judgeAgain(given: SavedHistory, lang?: Language, choices: Choices = {}): Judgment {
  const saved = given.summary === undefined ? summarized(given) : { ...given, summary: given.summary };
  const { service, client, isStrict, accepted, summary, runs } = saved;
  const chosen = new Chosen(summary, choices, given.summary === undefined ? EARLIER_RELEASE : ONLY_READ);
  const flags = flagsOf(choices);
  const weighed = runs.map((run) => ({
    repeats: run.repeats,
    ...weigh(flags === '' ? sightingsIn(run.events) : sightingsUnder(chosen, run)),
  }));
  const proven = weighed.flatMap(({ failures, repeats }) =>
    failures
      .map((sighting) => ({ sighting, repeats: repeats?.kind === sighting.kind ? repeats : undefined }))
      .filter(({ sighting, repeats }) => !mustRepeat(sighting) || repeats?.reproduced || repeats?.control?.reproduced),
  );
  // The other runs have the larger first sightings of the violations that were repeated.
  const repeated = proven.filter(({ repeats }) => repeats !== undefined);
  const isAdded = ({ kind, findings }: Sighting): boolean =>
    findings.some((each) => chosen.isNew(each)) && repeated.every(({ sighting }) => sighting.kind !== kind);
  const others = proven.filter(({ sighting }) => repeated.length === 0 || isAdded(sighting));
  const shown = [
    ...repeated,
    ...[...groupBy(others, ({ sighting }) => sighting.kind).values()].map(([first]) => first!),
  ];
  const violations = shown
    .toSorted(
      (a, b) =>
        bySeverity(a.sighting, b.sighting) ||
        byCopy(a.sighting, b.sighting) ||
        (b.repeats?.reproduced ?? 0) - (a.repeats?.reproduced ?? 0),
    )
    .map(({ sighting, repeats }, _, all) => {
      const untold = untoldBeside(sighting, all, flags === '' ? summary.causes : []);
      const { reproduced = 0, attempts = 0, isLasting = false, control } = repeats ?? {};
      const found = explained({ ...sighting, isLasting }, client ?? undefined, { lang }, untold);
      const violation = {
        ...found,
        reproduced,
        attempts,
        ...(control && { control }),
        ...(flags && !repeats && { isRepeated: false as const }),
      };
      return { ...violation, headline: violationLine({ service, lang }, violation) };
    });
  const warned = weighed.flatMap(({ warning, repeats }) =>
    warning !== undefined && warning.kind === (repeats ?? warning).kind ? warningOf(warning, client ?? undefined) : [],
  );
  // A restart of the broker or a delivery limit may lose messages under at-most-once.
  const warnings = distinctWarnings(saved.warnings, violations).filter(
    ({ kind }) => (kind !== 'transient' && kind !== 'delivery-limit') || !chosen.isAtMostOnce,
  );
  const gaps = [
    saved.gap?.replace(gapOf(summary.unjudged) ?? '', () => gapOf(chosen.unjudged) ?? '').trim(),
    saved.gap === null && runs.length === 0 && 'The history has no run.',
    flags && whyUndecided(given, summary, chosen)?.concat(` To decide, run the check again with ${flags}.`),
  ];
  const reason = (violations.length === 0 && gaps.filter(Boolean).join(' ')) || null;
  const isFail = violations.length > 0 || (isStrict && warnings.length > 0);
  const { deviations } = summary;
  const excused = deviations
    .filter(({ excuse }) => excuse === 'accepted')
    .map((each) => ({ ...each, ids: [], isAccepted: true }));
  const setAside = [...summary.effects, ...summary.setAside].filter(
    ({ name }) => !chosen.guaranteeOf(name) && chosen.unjudged.some((row) => names(row.name, name)),
  );
  return {
    verdict: reason !== null ? 'inconclusive' : isFail ? 'fail' : 'pass',
    service,
    violations,
    warnings: [...warnings, ...warned],
    reason,
    effects: withRoutineDuplicates(
      withOverdue(
        guaranteesOf(chosen.effects, [...brokenBy(shown.map(({ sighting }) => sighting)), ...excused], deviations),
        summary.overdue,
      ),
      saved.warnings,
    ),
    ...(given.summary && { unjudged: chosen.unjudged }),
    notJudged: guaranteesOf(setAside, [], deviations).map(({ expected, ...each }) => each),
    ...(summary.sequenceLength !== undefined && { sequenceLength: summary.sequenceLength }),
    ...(accepted && { accepted }),
    ...(saved.serviceLimits && { serviceLimits: saved.serviceLimits }),
    ...(lang && { lang }),
  };
}

function flagsOf({ expect = [], ignore = [] }: Choices): string {
  const flag = (name: string) => (value: string) => `--${name} ${shellQuoted(value)}`;
  return [...expect.map(flag('expect')), ...ignore.map(flag('ignore'))].join(' ');
}

/** What the runs of an earlier release show. Their losses are never sure, because later reads of them are left out. */
function summarized(saved: SavedHistory): SavedHistory & { readonly summary: Summary } {
  const evidence = new Evidence({ graceMs: Infinity, lateMs: Infinity });
  const runs = saved.runs.map((run) => ({ ...run, deviations: evidence.follow(run.events) }));
  const withdrawn = runs.flatMap(({ events }) => eventsOf(events, 'withdrawn').flatMap(({ effects }) => effects));
  const read = new Map(runs.flatMap(({ events }) => finalReadOf(events).effects).map((each) => [each.name, each]));
  const effects = [...read.values()].filter(({ name }) => !withdrawn.includes(name));
  const { deviations } = evidence;
  const summary = { expectations: [], ignore: [], faults: [], effects, setAside: [], unjudged: [], deviations };
  return { ...saved, runs, summary };
}

/** The violations that the check saw and that still count, and the sure deviations that count only now. */
function sightingsUnder(chosen: Chosen, { events, deviations = [] }: SavedRun): Sighting[] {
  const promises = { ...scenarioOf(events).promises, accepted: acceptedIn(events) };
  const last = eventsOf(events, 'read').at(-1);
  const revised = (withSetAside: boolean): Event[] =>
    events.map((event) => {
      if (event.type !== 'read') return event;
      const effects = (withSetAside && event === last ? readingsIn(events) : event.effects).flatMap((each) => {
        const guarantee = chosen.guaranteeOf(each.name);
        return guarantee === undefined ? [] : { ...each, guarantee };
      });
      return { ...event, effects };
    });
  // The waits ended by the guarantees of the check, so they prove nothing that those allowed.
  const seen = violationsOf(events, promises);
  const kept = violationsOf(revised(false), promises).filter((each) => seen.some(isAlike(each)));
  const added = effectFindingsIn(concluded(events)).flatMap((finding) => {
    const deviation = deviations.find(isAlike(finding));
    if (!deviation?.isSure || deviation.excuse === 'accepted' || !chosen.isNew(finding)) return [];
    if (finding.isAnonymous || finding.overtakenBy !== undefined) return finding;
    const ids = finding.ids.filter((id) => deviation.ids.includes(id));
    const reading = readingsIn(events).find(({ name }) => name === finding.effect)!;
    return ids.length === 0 || reading.kind === 'total'
      ? []
      : { ...finding, ids, actual: reading.byId[ids[0]!]?.actual };
  });
  const findings = [...kept, ...added].filter((each) => chosen.countsCopies || !isOfCopies(each, events));
  return sightingsFrom(findings.sort(bySeverity), revised(added.length > 0), scenarioOf(events).target);
}

/** Why runs that show no violation under other guarantees are not a pass, if they are not. */
function whyUndecided(saved: SavedHistory, { deviations }: Summary, chosen: Chosen): string | undefined {
  if (judgeAgain(saved).violations.length > 0)
    return 'The violation that the check found no longer counts. After a violation, a check stops judging the earlier messages and may leave out faults, so it can miss another one.';
  const open = deviations.find(
    (each) => chosen.isNew(each) && (each.excuse === undefined || (each.excuse === 'copy' && chosen.countsCopies)),
  );
  if (open !== undefined)
    return `In ${open.effect}, a message looked ${open.kind}, but the history does not prove it. A live check waits for the effect, and repeats the fault.`;
  if (saved.summary === undefined && chosen.isStricter)
    return `${EARLIER_RELEASE} It does not say whether the runs that it left out kept a stricter guarantee.`;
  if (chosen.wasAtMostOnce && !chosen.isAtMostOnce)
    return 'The check expected at-most-once, so it left out faults that the other guarantees need.';
  return undefined;
}
