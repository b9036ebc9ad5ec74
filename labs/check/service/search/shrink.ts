/** Repeats the violation of a plan with fewer and fewer steps, within a time budget. */
import { retireAll } from '../faults/instances.ts';
import type { Search } from '../faults/profile.ts';
import type { Plan, Step } from '../faults/random/plan.ts';
import { focused } from '../judge/focus.ts';
import { eventsOf } from '../judge/history.ts';
import type { Fault } from '../plan/fault.ts';
import { run, startOver } from '../run/run.ts';
import { REACTION_MS } from '../timing.ts';
import type { Control } from './control/control.ts';
import { awaitRetries } from './overdue.ts';
import type { Confirmed } from './repeat.ts';

/** Has the contract of `repeat`. */
export async function shrink(
  search: Search,
  first: Confirmed,
  fault: Fault,
  onStep: (confirmed: Confirmed) => void,
  deadlineMs: number,
  control?: Control,
): Promise<Confirmed> {
  const plan = fault.plan!;
  let best = first;
  const repeats = async (steps: readonly Step[]): Promise<boolean> => {
    // The damage may last as long as the process.
    await retireAll(search);
    await startOver(search);
    const last = await awaitRetries(
      search,
      await run(search, { ...fault, plan: withSteps(plan, steps) }, first.run.size),
    );
    const sighting = last.sightings.find(({ kind }) => kind === first.sighting.kind);
    if (sighting !== undefined && best === first) await control?.once();
    if (sighting !== undefined) onStep((best = { run: last, sighting, reproduced: 1, attempts: 1 }));
    return sighting !== undefined;
  };
  const touched = eventsOf(focused(first.sighting.history, first.sighting.id), 'fault').map(({ step }) => step);
  let steps: readonly Step[] = plan.steps.filter((_, at) => touched.includes(at));
  if (steps.length === 0 || !(await repeats(steps))) {
    steps = plan.steps;
    if (!(await repeats(steps))) return { ...first, attempts: 1 };
  }
  for (const kind of new Set(steps.map((each) => each.kind))) {
    const others = steps.filter((each) => each.kind !== kind);
    if (others.length > 0 && search.rig.now() < deadlineMs && (await repeats(others))) steps = others;
  }
  return best;
}

/** Leaves out the time before the first step, except for some traffic. */
function withSteps({ instances }: Plan, steps: readonly Step[]): Plan {
  const idleMs = Math.max(0, steps[0]!.atMs - REACTION_MS);
  return { instances, steps: steps.map((each) => ({ ...each, atMs: each.atMs - idleMs })) };
}
