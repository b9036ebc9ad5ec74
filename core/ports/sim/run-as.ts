import type { Ports } from '../ports.ts';
import type { SimProcess } from './process.ts';
import type { SimWorld } from './world.ts';

/** A test or lab that takes longer than this is stuck. */
const VIRTUAL_MS_MAX = 3_600_000;

/**
 * Runs the world until `body`, running in this process, completes. Its exception goes to the caller and does not crash
 * the process.
 */
export function runAs<T>(
  world: SimWorld,
  process: SimProcess,
  body: (ports: Ports) => Promise<T>,
  virtualMsMax = VIRTUAL_MS_MAX,
): Promise<T> {
  const result = new Promise<T>((resolve, reject) => {
    process.spawn((ports) => void body(ports).then(resolve, reject));
  });
  return world.settle(result, { untilTimeMs: world.timeMs + virtualMsMax });
}
