/**
 * LIVENESS: after the final heal, the application reports `drained` within a time limit. Without a heal in the history,
 * the result is unknown.
 */
import { type Check, oneCheck } from './check.ts';
import { lastCommits } from './effect-count.ts';

interface LivenessOptions {
  readonly drainMsMax: number;
}

export function liveness(options: LivenessOptions): Check {
  return oneCheck('LIVENESS', (index, findings) => {
    const { operations } = index.history;
    const { lastHeal, drained } = index;
    if (lastHeal === null) {
      findings.add(
        { operations: [], certain: false },
        () => 'The run never healed its faults, so the drain time cannot be measured.',
      );
      return;
    }
    const healed = operations[lastHeal]!;
    if (drained !== null && drained > lastHeal) {
      const tookMs = operations[drained]!.time - healed.time;
      if (tookMs <= options.drainMsMax) return;
      findings.add(
        { operations: [lastHeal, drained] },
        () => `Draining took ${tookMs} ms after the faults were healed. The limit is ${options.drainMsMax} ms.`,
      );
      return;
    }
    const commits = lastCommits(index);
    const stuck = [...index.partitions]
      .map(([name, log]) => ({ name, log, commit: commits.get(name)?.offset ?? 0 }))
      .find(({ log, commit }) => (log.offsets.at(-1) ?? -1) >= commit);
    findings.add({ operations: [lastHeal, operations.length - 1] }, () =>
      stuck === undefined
        ? 'The application did not finish draining after the faults were healed.'
        : `After the faults were healed, ${stuck.name} stayed at offset ${stuck.commit} of ${(stuck.log.offsets.at(-1) ?? -1) + 1}.`,
    );
  });
}
