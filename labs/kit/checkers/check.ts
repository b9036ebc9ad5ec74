/** A check is a checker with its options, ready to apply to a history. Scenarios list their checks. */
import type { History } from '../history/history.ts';
import type { CheckerName, CheckResult } from './finding.ts';
import { Findings } from './finding.ts';
import { type HistoryIndex, indexHistory } from './index-history.ts';

export interface Check {
  readonly names: readonly CheckerName[];
  /** `findingsMax` limits the findings kept per name. Default: `FINDINGS_MAX`. */
  readonly apply: (history: History, findingsMax?: number) => readonly CheckResult[];
}

/** Creates a check with one name from a function that adds findings. */
export function oneCheck(name: CheckerName, fill: (index: HistoryIndex, findings: Findings) => void): Check {
  return {
    names: [name],
    apply: (history, findingsMax) => {
      const findings = new Findings(name, findingsMax);
      fill(indexHistory(history), findings);
      return [findings.result()];
    },
  };
}

/** Creates a check for a family of findings that share one pass. */
export function familyCheck<Name extends CheckerName>(
  names: readonly Name[],
  fill: (index: HistoryIndex, findings: Readonly<Record<Name, Findings>>) => void,
): Check {
  return {
    names,
    apply: (history, findingsMax) => {
      const entries = names.map((name) => [name, new Findings(name, findingsMax)] as const);
      fill(indexHistory(history), Object.fromEntries(entries) as Record<Name, Findings>);
      return entries.map(([, findings]) => findings.result());
    },
  };
}

/** Restricts a family to these names. */
export function only(check: Check, ...names: readonly CheckerName[]): Check {
  return {
    names,
    apply: (history, findingsMax) => check.apply(history, findingsMax).filter(({ checker }) => names.includes(checker)),
  };
}

export function applyChecks(checks: readonly Check[], history: History, findingsMax?: number): CheckResult[] {
  return checks.flatMap((check) => check.apply(history, findingsMax));
}
