/** A simulated cluster for figures and pictures, where nothing is searched. */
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

/** The same for one run of a scenario, whose history is shown and not judged. */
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
