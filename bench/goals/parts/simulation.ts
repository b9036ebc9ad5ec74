/** Events a second and core of the simulated cluster: `mqlab bench sim`, as often as there are pairs. */
import { inRound } from '../../load/interleave.ts';
import { MQLAB_LAUNCHER } from '../../peers/mqlab/server-process.ts';
import { SIMULATION } from '../goals.ts';
import { only, type Part } from '../part.ts';
import { runNode } from './own-process.ts';

const PLANS = { full: 100, quick: 5 };
const SIM_MS_MAX = 180_000;

export const simulation: Part = {
  name: 'simulation',
  about: 'events a second and core of the simulated cluster',
  async run({ systems, pairs, isQuick, recorder, failures, progress }) {
    const left = new Set(only(systems, 'mqlab'));
    const plans = String(PLANS[isQuick ? 'quick' : 'full']);
    for (let pair = 0; pair < pairs; pair++)
      for (const system of inRound([...left], pair)) {
        progress(`${SIMULATION}: ${system.peer.name}, round ${pair + 1} of ${pairs}`);
        const launcher = system.otherLauncher ?? MQLAB_LAUNCHER;
        try {
          const args = [launcher, 'bench', 'sim', '--json', '--plans', plans, '--warmup', plans];
          const { code, stdout, stderr } = await runNode(args, SIM_MS_MAX);
          if (code !== 0) throw new Error(`mqlab bench sim ended with ${code}: ${stderr.trim().split('\n')[0] ?? ''}`);
          recorder.add('Simulation', SIMULATION, 'simulated events', system, pair, eventsPerSecond(stdout));
        } catch (error) {
          failures.push(`${SIMULATION}, ${system.peer.name}: ${(error as Error).message}`);
          left.delete(system);
        }
      }
  },
};

export function eventsPerSecond(output: string): number {
  const { eventsPerSecond: events } = JSON.parse(output) as { readonly eventsPerSecond?: number };
  if (typeof events !== 'number') throw new Error('bench sim --json has no eventsPerSecond');
  return events;
}
