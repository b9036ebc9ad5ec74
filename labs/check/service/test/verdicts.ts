import type { TestContext } from 'vitest';
import type { ServiceResult } from '../result.ts';

/** @param untried The kinds of fault that cannot be tried on this service. */
export function expectPass(result: ServiceResult, { expect }: TestContext, untried: readonly string[] = []): void {
  const { verdict, violations, faults, runs } = result;
  expect({ verdict, violations }).toEqual({ verdict: 'pass', violations: [] });
  expect(faults.tried).toBeGreaterThan(1);
  expect([...new Set(runs.filter(({ outcome }) => outcome === 'untried').map(({ kind }) => kind))]).toEqual(untried);
}
