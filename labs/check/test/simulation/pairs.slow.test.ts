import { describe, expect, test } from 'vitest';
import { FAULTS, type FaultKind } from '../../service/faults/list.ts';
import type { ServiceResult } from '../../service/result.ts';
import { unsupportedIn } from './agreement.ts';
import { PAIRS, SHORT_WAITS } from './pairs.ts';
import { simulate } from './simulate.ts';

describe.for(Object.keys(FAULTS) as FaultKind[])('%s', (kind) => {
  const pair = PAIRS[kind];
  const check = (isBuggy: boolean): Promise<ServiceResult> => {
    expect(pair, `Add a bug and a fix for ${kind} to test/pairs.ts`).toBeDefined();
    return simulate(pair.script(isBuggy), { ...SHORT_WAITS, ...pair.options, faults: [kind] });
  };

  test(`finds a service that ${pair?.bug}`, async () => {
    const { verdict, violations, runs } = await check(true);
    // A run whose fault does not fire is untried, and a violation without a fault is named `none`.
    const failed = runs.filter((run) => run.kind === kind && run.outcome === 'fail').map(({ fault }) => fault);
    expect(verdict).toBe('fail');
    expect(violations.map((each) => each.kind)).toEqual([pair.finds]);
    expect(failed).toContain(violations[0]!.fault);
    expect(violations.flatMap(unsupportedIn)).toEqual([]);
    expect(violations[0]!.reproduced).toBeGreaterThan(0);
  });

  test('passes it when that is fixed', async () => {
    const { verdict, violations, warnings, runs } = await check(false);
    expect({ verdict, violations, warnings }).toEqual({ verdict: 'pass', violations: [], warnings: [] });
    expect(runs.map((run) => run.kind)).toContain(kind);
    expect(runs.filter(({ outcome }) => outcome !== 'pass')).toEqual([]);
  });
});
