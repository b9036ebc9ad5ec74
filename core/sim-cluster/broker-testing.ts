/**
 * The released API of `broker/testing.ts` and `broker/cluster-testing.ts`, which the package's `exports` map here. It
 * wraps `test-cluster.ts` with a numeric seed and methods that can be destructured. It checks no invariants and heals
 * nothing, because such tests may lose records on purpose.
 */
import { runAs } from '../ports/sim/run-as.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { SimTestCluster } from './test-cluster.ts';

export { brokerConfig } from '../broker/config/testing.ts';
export { BROKER_ADDRESS } from './test-cluster.ts';
export type { SoleBroker as TestCluster };

type Settings = Readonly<Record<string, string>>;
type Common = 'world' | 'ports' | 'logged' | 'wait';

interface SoleBroker extends Pick<SimTestCluster, Common | 'restart'> {
  connect(options?: Parameters<SimTestCluster['connect']>[1]): ReturnType<SimTestCluster['connect']>;
}

export interface SimCluster
  extends Pick<SimTestCluster, Common | 'ids' | 'connect' | 'until' | 'broker' | 'kill' | 'start' | 'stop'> {
  bootstrap(): string;
}

async function runBeside(
  brokers: number,
  settings: Settings,
  use: (cluster: SimTestCluster) => Promise<void>,
  seed: number,
): Promise<string> {
  const world = new SimWorld({ seed });
  const cluster = new SimTestCluster(world, { brokers, settings });
  await runAs(world, world.process('client'), async () => {
    await cluster.startAll();
    await use(cluster);
  });
  return world.hash();
}

/** Runs `use` in a client process with one broker. Returns the world's hash. */
export function withBroker(settings: Settings, use: (cluster: SoleBroker) => Promise<void>, seed = 1): Promise<string> {
  const beside = (cluster: SimTestCluster): Promise<void> =>
    use({ ...cluster, connect: (options) => cluster.connect(undefined, options) });
  return runBeside(1, settings, beside, seed);
}

export function withCluster(
  count: number,
  settings: Settings,
  use: (cluster: SimCluster) => Promise<void>,
  seed = 1,
): Promise<string> {
  const beside = (cluster: SimTestCluster): Promise<void> =>
    use({
      ...cluster,
      bootstrap: () => cluster.bootstrap,
      broker: (id) => cluster.broker(id),
      kill: (id) => cluster.kill(id),
      start: (id) => cluster.start(id),
      stop: (id) => cluster.stop(id),
    });
  return runBeside(count, settings, beside, seed);
}
