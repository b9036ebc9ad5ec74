/** Runs `mqlab bench sim` once per round, to measure simulator events per CPU second. */

import { measureRounds } from '../../../common/measure/rounds.ts';
import type { System } from '../../compare/session.ts';
import { MQLAB_LAUNCHER } from '../../peers/mqlab/server-process.ts';
import { SIMULATION } from '../goals.ts';
import { only, type Part } from '../part.ts';
import { runNode } from './run-node.ts';

const PLANS = { full: 100, quick: 5 };
const SIM_MS_MAX = 180_000;

export const simulation: Part = {
  name: 'simulation',
  isOptional: true,
  about: 'Simulator events per second per core',
  async run({ systems, pairs, isQuick, recorder, failures, progress }) {
    const plans = String(PLANS[isQuick ? 'quick' : 'full']);
    const onFailure = ({ peer }: System, error: Error): unknown =>
      failures.push(`${SIMULATION}, ${peer.name}: ${error.message}`);
    await measureRounds(only(systems, 'mqlab'), { rounds: pairs, onFailure }, async (system, { index, label }) => {
      progress(`${SIMULATION}: ${system.peer.name}, ${label}`);
      const launcher = system.otherLauncher ?? MQLAB_LAUNCHER;
      const args = [launcher, 'bench', 'sim', '--json', '--plans', plans, '--warmup', plans];
      const { code, stdout, stderr } = await runNode(args, SIM_MS_MAX);
      if (code !== 0)
        throw new Error(`mqlab bench sim exited with code ${code}: ${stderr.trim().split('\n')[0] ?? ''}`);
      recorder.add('Simulation', SIMULATION, 'simulated events', system, index, eventsPerSecond(stdout));
    });
  },
};

export function eventsPerSecond(output: string): number {
  const { eventsPerSecond: events } = JSON.parse(output) as { readonly eventsPerSecond?: number };
  if (typeof events !== 'number') throw new Error('The output of bench sim --json has no eventsPerSecond');
  return events;
}
