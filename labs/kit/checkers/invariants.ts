/**
 * INVARIANT …: reports the cluster invariants that the simulator saw violated during the run.
 *
 * It reads only the history, so a replay gives the same result. A run in which no invariant was monitored has no
 * findings.
 */
import type { Check } from './check.ts';
import { Findings, type InvariantName } from './finding.ts';

export const invariants: Check = {
  names: [],
  apply: (history) => {
    const byName = new Map<InvariantName, Findings>();
    for (const { data, index } of history.operations) {
      if (data.type !== 'invariant') continue;
      let findings = byName.get(data.name);
      if (findings === undefined) byName.set(data.name, (findings = new Findings(data.name)));
      findings.add({ operations: [index] }, () => data.text);
    }
    return [...byName.values()].map((findings) => findings.result());
  },
};
