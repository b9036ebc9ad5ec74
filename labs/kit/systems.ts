/**
 * Attributes each result of a run to the system that produced it.
 *
 * A result is from mqlab's broker, unless a rule of its lab says otherwise. `labs/study/questions/systems.test.ts`
 * rejects a result that mentions another product and is attributed to mqlab alone.
 */
import type { Figure, LabRunData, VerdictRow } from '@mqlab/reports/run-data.ts';
import { matchesPattern } from '@mqlab/reports/story/narrate.ts';
import { type OwnSystem, systemsText } from '@mqlab/reports/systems.ts';
import type { TargetKind } from './targets/target.ts';

/**
 * Systems by the name of a measurement, chart, table or claim. A `*` matches any text, and the first match wins. A
 * system is an `OwnSystem`, a product with its version, or `REAL_TARGET`.
 */
export type SystemRules = Readonly<Record<string, readonly string[]>>;

/** The run's first target with real processes, which can be an external cluster. */
export const REAL_TARGET = 'real-target';

/** Rules that attribute all of these results to the same systems. */
export function allFrom(
  { figures, charts, tables }: Partial<Pick<LabRunData, 'figures' | 'charts' | 'tables'>>,
  ...systems: readonly string[]
): SystemRules {
  return Object.fromEntries(Object.keys({ ...figures, ...charts, ...tables }).map((name) => [name, systems]));
}

const BY_TARGET: Readonly<Record<TargetKind, OwnSystem>> = { sim: 'simulator', local: 'mqlab', external: 'external' };

const isSimulated = (source = ''): boolean => /simulat|target sim\b/.test(source) && !/real processes/.test(source);

export function withSystems(run: LabRunData, rules: SystemRules, targets: readonly TargetKind[]): LabRunData {
  const real = BY_TARGET[targets.find((target) => target !== 'sim') ?? 'local'];
  const ruled = (name: string): string[] | undefined =>
    Object.entries(rules)
      .find(([pattern]) => matchesPattern(pattern, name))?.[1]
      .map((system) => (system === REAL_TARGET ? real : system));
  const attributed = <Result extends object>(name: string, result: Result & { readonly source?: string }): Result => ({
    ...result,
    systems: [...new Set(ruled(name) ?? [isSimulated(result.source) ? 'simulator' : 'mqlab'])],
  });
  const each = <Result>(results: Readonly<Record<string, Result>>, change: (name: string, result: Result) => Result) =>
    Object.fromEntries(Object.entries(results).map(([name, result]) => [name, change(name, result)]));
  const figure = (name: string, result: Figure): Figure =>
    result.label === 'given' || result.label === 'borrowed' ? result : attributed(name, result);
  const row = (verdict: VerdictRow): VerdictRow => {
    const ofTarget = BY_TARGET[verdict.target as TargetKind];
    const systems = ruled(verdict.claim) ?? [ofTarget];
    // A scenario knows the version of its target. A measurement does not.
    const isOther = verdict.measurement !== undefined && !systems.every((each) => /^(mqlab|simulator)$/.test(each));
    return { ...verdict, systems, version: isOther ? systemsText(systems, 'en') : verdict.version };
  };
  return {
    ...run,
    verdicts: run.verdicts.map(row),
    figures: each(run.figures, figure),
    charts: each(run.charts, attributed),
    tables: each(run.tables, attributed),
  };
}
