/** Runs the same load and kill on a simulated mqlab cluster. The quick profile runs only this. */
import { inSimulator } from '../../kit/application/in-simulator.ts';
import type { SimulateContext } from '../../kit/lab.ts';
import { nodesOf, openKafka } from './kafka-clusters.ts';
import { loseANode, type Outage } from './outage.ts';

export function simulateOutage({ seed }: SimulateContext): Promise<Outage> {
  return inSimulator({ seed, brokers: 3 }, async (target) => {
    const { ports, bootstrap } = target.app('shop');
    const cluster = await openKafka(ports, bootstrap, nodesOf(target));
    const outage = await loseANode(cluster);
    await cluster.close();
    return outage;
  });
}
