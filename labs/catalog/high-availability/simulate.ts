/** This project's cluster in the simulator: the same load, the same kill, in virtual time. It is what the quick profile has of the lab. */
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
