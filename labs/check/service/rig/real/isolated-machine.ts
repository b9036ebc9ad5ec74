/** The machine of a rig whose service is isolated. */
import { recipeFor } from '../../isolation/availability.ts';
import { Isolation } from '../../isolation/isolation.ts';
import type { Machine } from '../machine.ts';
import { outsideCommandsOf, type Settings } from '../setup.ts';
import { serveFixedPorts } from './fixed-ports.ts';

/** Returns the same machine if the check is not isolated. @throws CheckSetupError */
export async function isolated(machine: Machine, settings: Settings): Promise<Machine> {
  const recipe = recipeFor(settings);
  if (recipe === undefined) return machine;
  const isolation = await Isolation.open(recipe, settings);
  // A `--reset` with the same hard-coded address must not reach the user's own server on that port.
  const network = outsideCommandsOf(settings).length > 0 ? isolation.network : isolation.inside;
  return {
    ...machine,
    isolation,
    network: isolation.network,
    freePort: async () => isolation.assign(await machine.freePort()),
    serveFixedPorts: (rig, onClose) => serveFixedPorts(rig, onClose, { network, pids: [isolation.pid, process.pid] }),
  };
}
