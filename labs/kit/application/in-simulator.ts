/** A simulated cluster for measurements and charts, without a search. */
import { Recorder } from '../history/history.ts';
import type { RunContext, SimulateContext } from '../lab.ts';
import { openTarget } from '../targets/open-target.ts';
import { SimTarget } from '../targets/sim-target.ts';
import type { TargetSettings } from '../targets/target.ts';

export async function inSimulator<T>(settings: TargetSettings, body: (target: SimTarget) => Promise<T>): Promise<T> {
  const target = await openTarget('sim', settings);
  if (!(target instanceof SimTarget)) throw new Error('This measurement requires the simulator');
  try {
    return await target.run(() => body(target));
  } finally {
    await target.close();
  }
}

/** Runs a scenario once, to display its history without checking it. */
export function simulateRun<T>(
  { seed, input, options }: SimulateContext,
  settings: Omit<TargetSettings, 'seed'>,
  body: (context: RunContext) => Promise<T>,
): Promise<T> {
  return inSimulator({ seed, ...settings }, (target) => {
    const recorder = new Recorder(() => target.clock.monotonic());
    return body({ target, recorder, client: 'mqlab', seed, input, options });
  });
}
