/**
 * For programs that import `broker/testing.ts` or `broker/cluster-testing.ts`: the package's `exports` lead here. The cluster of `test-cluster.ts` with their
 * arguments: the seed is a number, and every method can be taken apart.
 */
import { type TestCluster, withCluster as withTestCluster } from './test-cluster.ts';

export { brokerConfig } from '../broker/config/testing.ts';
export { BROKER_ADDRESS } from './test-cluster.ts';
export type { SoleBroker as TestCluster };

type Settings = Readonly<Record<string, string>>;
type Common = 'world' | 'ports' | 'logged' | 'wait';

interface SoleBroker extends Pick<TestCluster, Common | 'restart'> {
  connect(options?: Parameters<TestCluster['connect']>[1]): ReturnType<TestCluster['connect']>;
}

export interface SimCluster
  extends Pick<TestCluster, Common | 'ids' | 'connect' | 'until' | 'broker' | 'kill' | 'start' | 'stop'> {
  bootstrap(): string;
}

/** Runs `use` as a process beside a broker; returns the world's hash. */
export function withBroker(settings: Settings, use: (cluster: SoleBroker) => Promise<void>, seed = 1): Promise<string> {
  const beside = (cluster: TestCluster): Promise<void> =>
    use({ ...cluster, connect: (options) => cluster.connect(undefined, options) });
  return withTestCluster(1, settings, beside, { seed });
}

export function withCluster(
  count: number,
  settings: Settings,
  use: (cluster: SimCluster) => Promise<void>,
  seed = 1,
): Promise<string> {
  const beside = (cluster: TestCluster): Promise<void> =>
    use({
      ...cluster,
      bootstrap: () => cluster.bootstrap,
      broker: (id) => cluster.broker(id),
      kill: (id) => cluster.kill(id),
      start: (id) => cluster.start(id),
      stop: (id) => cluster.stop(id),
    });
  return withTestCluster(count, settings, beside, { seed });
}
