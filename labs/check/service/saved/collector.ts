/**
 * Collects the runs that are saved, over any number of searches.
 *
 * Invariants: its size does not grow with the number of searches, and it holds only masked text.
 */

import { isAccepted } from '../judge/accepted.ts';
import { bounded, distinct, type KeptRun, trimmed } from '../judge/evidence.ts';
import { scenarioOf } from '../judge/history.ts';
import { sightingsIn, toleratedAs } from '../judge/sightings.ts';
import { avoidableWarningOf } from '../report/avoidable.ts';
import { clientOf } from '../report/clients.ts';
import { limitWarnings } from '../report/limits.ts';
import { overdueOf } from '../report/overdue.ts';
import { unrepeatedWarningOf } from '../report/unrepeated.ts';
import type { AcceptResult, ServiceLimit, Warning } from '../result.ts';
import { expectedOf, judgedEffects } from '../run/accounting.ts';
import type { Job } from '../search/job.ts';
import { type SavedHistory, type SavedRun, SCHEMA, type Summary } from './saved-history.ts';

const WARNINGS_MAX = 50;

export class HistoryCollector {
  #head = { service: '', client: null as string | null, isStrict: false };
  #summary: Summary | undefined;
  #warnings: Warning[] = [];
  readonly #shown = new Map<string, SavedRun>();
  #others: KeptRun[] = [];

  add(job: Job): void {
    const { rig, profile, examiner } = job;
    const isNew = (kind: string): boolean => !isAccepted({ kind }, rig.settings.accept);
    const warned = examiner.warned
      .filter(({ sighting }) => isNew(toleratedAs(sighting)!))
      .map((each) => [scenarioOf(each.sighting.history).fault.name, each] as const);
    const confirmed = [...examiner.found, ...warned];
    const avoidable = examiner.avoidable.findings.map((each) => avoidableWarningOf(each, rig.settings));
    // One call gives an effect the same masked name everywhere.
    const { summary, shown, others, warnings, ...head } = rig.masked({
      summary: summaryOf(job),
      service: rig.settings.service,
      client: clientOf(rig.conversation.traits.clientNames, rig.framework)?.name ?? null,
      isStrict: rig.settings.strict === true,
      warnings: [...avoidable, ...profile.warnings, ...examiner.unrepeated.map(unrepeatedWarningOf)].filter(
        ({ kind }) => isNew(kind),
      ),
      shown: confirmed.map(([, { sighting, reproduced, attempts, control }]): SavedRun => {
        const { kind, isLasting, history } = sighting;
        const ids = sightingsIn(history).flatMap(({ findings }) => findings.flatMap((each) => each.ids));
        return {
          repeats: { kind, reproduced, attempts, isLasting, ...(control && { control }) },
          events: trimmed(history, ids),
        };
      }),
      others: examiner.evidence.runs,
    });
    this.#head = head;
    this.#summary = merged(this.#summary ?? summary, summary);
    this.#warnings = uniqueBy('text', [...this.#warnings, ...warnings]).slice(0, WARNINGS_MAX);
    for (const [at, [key]] of confirmed.entries()) this.#shown.set(key, shown[at]!);
    this.#others = bounded([...this.#others, ...others]);
  }

  /** @param gap The `reason` of the result. */
  saved(
    gap: string | null,
    accepted: readonly AcceptResult[] = [],
    serviceLimits: readonly ServiceLimit[] = [],
  ): SavedHistory {
    return {
      schema: SCHEMA,
      ...this.#head,
      gap,
      warnings: [...limitWarnings(serviceLimits).filter((each) => !isAccepted(each, accepted)), ...this.#warnings],
      ...(serviceLimits.length > 0 && { serviceLimits }),
      ...(accepted.length > 0 && { accepted }),
      ...(this.#summary && { summary: this.#summary }),
      runs: [...this.#shown.values(), ...this.#others],
    };
  }
}

function summaryOf(job: Job): Summary {
  const { rig, examiner } = job;
  const { expectations, ignore, faults, sequence, stubNames } = rig.settings;
  return {
    expectations: [...expectations].map(([name, guarantee]) => ({ name, guarantee })),
    ignore,
    stubNames,
    faults: faults.named,
    ...(sequence && { sequenceLength: sequence.length }),
    effects: judgedEffects(rig).map((each) => expectedOf(each, rig)),
    setAside: rig.setAside.map(({ effect, ...choice }) => ({ ...expectedOf(effect, rig), ...choice })),
    unjudged: rig.accounts.rows,
    deviations: examiner.evidence.deviations,
    ...(examiner.causes.length > 0 && { causes: examiner.causes }),
    overdue: overdueOf([job]),
  };
}

/** Each search learns for itself. An effect that one of them did not read cannot be judged over all of their runs. */
function merged(a: Summary, b: Summary): Summary {
  const unjudged = [...a.unjudged, ...b.unjudged];
  return {
    ...a,
    effects: uniqueBy('name', [...a.effects, ...b.effects]),
    setAside: a.setAside.flatMap((each) => {
      const other = b.setAside.find(({ name }) => name === each.name);
      return other === undefined ? [] : other.judgedIf === undefined ? other : each;
    }),
    unjudged: uniqueBy('name', [...unjudged.filter(({ status }) => status === 'unaccounted'), ...unjudged]),
    deviations: distinct([...a.deviations, ...b.deviations]),
    ...(b.causes && { causes: distinct([...b.causes, ...(a.causes ?? [])]) }),
    overdue: uniqueBy('id', [...(a.overdue ?? []), ...(b.overdue ?? [])]),
  };
}

/** The first of each stays. */
function uniqueBy<T>(key: keyof T, all: readonly T[]): T[] {
  return all.filter((each, at) => all.findIndex((other) => other[key] === each[key]) === at);
}
