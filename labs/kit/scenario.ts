/**
 * Creates a scenario with defaults: it runs in the simulator with the mqlab client, and its variant determines the
 * expected verdict.
 *
 * A lab's `scenarios.ts` lists `OwnParts`, and one function there adds the shared plan, description and run.
 */
import type { Scenario, Variant } from './lab.ts';

type Usual = 'targets' | 'clients' | 'exercised';

type ScenarioParts<Plan> = Omit<Scenario<Plan>, 'variant' | 'expected' | Usual> & Partial<Pick<Scenario<Plan>, Usual>>;

/** The parts in which the scenarios of a lab differ. */
export type OwnParts<Plan> = Omit<ScenarioParts<Plan>, 'plan' | 'smaller' | 'describe' | 'run'>;

/** A `before` scenario is expected to fail. An `after` scenario is expected to hold. */
export function scenario<Plan>(variant: Variant, parts: ScenarioParts<Plan>): Scenario<Plan> {
  return {
    targets: ['sim'],
    clients: ['mqlab'],
    exercised: [],
    ...parts,
    variant,
    expected: variant === 'before' ? 'violated' : 'holds',
  };
}
