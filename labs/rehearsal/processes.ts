/**
 * Runs the applications of a rehearsal, and kills one at the worst moment: after its work, and before the commit.
 *
 * They share a process, but each has its own connections and timers. A kill resets the former and drops the latter.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { Environment } from '../catalog/backlog/app/environment.ts';
import type { ClientDriver } from '../kit/drivers/driver.ts';
import { mqlabDriver } from '../kit/drivers/mqlab-driver.ts';
import { Life, portsOf } from '../kit/targets/life-ports.ts';
import type { Target } from '../kit/targets/target.ts';

export type Application = (env: Environment) => Promise<void>;

export interface Running {
  stop(): Promise<void>;
}

/** @param kills Called before each commit. A killed application restarts immediately. */
export function launch(target: Target, main: Application, kills: () => boolean = () => false): Running {
  let isStopping = false;
  const stopped = Promise.withResolvers<void>();
  const start = (): void =>
    target.app('applications').spawn(async (system) => {
      const life = new Life();
      const ports = portsOf(life, system);
      const client = killedAtCommit(mqlabDriver(ports, target.bootstrap), () => {
        if (isStopping || !kills()) return false;
        life.end();
        target.clock.defer(start);
        return true;
      });
      await main({
        client,
        step: async () => {},
        wait: (ms) => sleep(ports.clock, ms),
        get isStopping() {
          return isStopping;
        },
      });
      life.end();
      target.clock.defer(stopped.resolve);
    });
  start();
  return {
    stop() {
      isStopping = true;
      return stopped.promise;
    },
  };
}

function killedAtCommit(client: ClientDriver, kills: () => boolean): ClientDriver {
  return {
    ...client,
    consumer: async (settings) => {
      const consumer = await client.consumer(settings);
      return { ...consumer, commit: (offsets) => (kills() ? new Promise(() => {}) : consumer.commit(offsets)) };
    },
  };
}
