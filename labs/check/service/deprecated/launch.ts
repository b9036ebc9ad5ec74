/** `rig/launch.ts` of release 3f08882. */
import { KafkaBroker } from '../brokers/kafka/broker.ts';
import type { Cluster } from '../brokers/kafka/cluster.ts';
import type { Instance } from '../rig/instance.ts';
import * as real from '../rig/launcher.ts';
import { REAL_MACHINE } from '../rig/real/machine.ts';

export interface Surroundings extends Omit<real.Surroundings, 'broker' | 'machine'> {
  readonly cluster: Cluster;
}

/** @deprecated Use `Rig.startInstance`. */
export function launch(name: string, around: Surroundings): Promise<Instance> {
  const broker = new KafkaBroker(around.cluster, around.settings, around.conversation);
  return real.launch(name, Object.create(around, { broker: { value: broker }, machine: { value: REAL_MACHINE } }));
}
