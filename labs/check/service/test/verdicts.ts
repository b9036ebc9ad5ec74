import type { TestContext } from 'vitest';
import { checkService } from '../check-service.ts';
import type { ServiceCheck } from '../options.ts';
import type { ViolationKind } from '../result.ts';
import { optionsFor } from './checks.ts';

type Case = readonly [behaviors: string, more: Partial<ServiceCheck>];

export async function findsBug(
  [behaviors, more, kind, cause]: readonly [...Case, ViolationKind, RegExp],
  context: TestContext,
): Promise<void> {
  const { verdict, violations } = await checkService(optionsFor(context, behaviors, more));
  context.expect(verdict).toBe('fail');
  context.expect(violations[0]).toMatchObject({ kind });
  context.expect(violations[0]!.cause).toMatch(cause);
  context.expect(violations[0]!.story.at(-1)!.text).toContain(violations[0]!.ids[0]);
}

export async function passes([behaviors, more]: Case, context: TestContext): Promise<void> {
  const { verdict, violations, faults, runs } = await checkService(optionsFor(context, behaviors, more));
  context.expect({ verdict, violations }).toEqual({ verdict: 'pass', violations: [] });
  context.expect(faults.tried).toBeGreaterThan(1);
  // Instances with one group.instance.id fence each other, so none can leave a group of two.
  const untried = new Set(runs.filter(({ outcome }) => outcome === 'untried').map(({ kind }) => kind));
  context.expect([...untried]).toEqual(behaviors.includes('static') ? ['leave'] : []);
}
