/**
 * A buyer clicks again much later, when every key with a time to live has expired.
 *
 * The check deletes those keys in place of waiting. It kills the service first, because a running instance may rely on
 * a lease whose time has not passed. A service without such keys is not killed.
 */
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';
import { WORST_CASE } from '../catalog.ts';
import { Sale } from '../sale/sale.ts';
import { shopOf } from '../sale/shop.ts';

/** The second click finds a unit left, or none. */
const TOTALS = [2, 1];

export const saleExpiry: FaultPlugin = {
  description: 'A buyer clicks again after every key with a time to live has expired.',
  phase: 'no restart',
  kills: 'later',
  points: () => [{ point: 'keys' }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig } = scene;
    const shop = shopOf(rig);
    for (const total of TOTALS) {
      let hasExpiry = false;
      await Sale.run(scene, total, async (sale) => {
        await sale.buy(1);
        await sale.settle();
        hasExpiry = (await shop.expiringKeys()).length > 0;
        if (hasExpiry) {
          // The service may confirm a reservation, and so remove its time to live, after the insert.
          await rig.wait(2000 * WORST_CASE.delaySeconds);
          const { running } = rig;
          for (const instance of running) sale.kill(instance, sale.words.killed(instance.name));
          await Promise.all(running.map(({ ended }) => ended));
          const keys = await shop.expiringKeys();
          await shop.expire(keys);
          const names = keys.map((key) => String(key).slice(shop.prefix.length));
          const example = names.find((name) => sale.namesItem(name)) ?? names[0];
          if (example !== undefined) sale.noteFault('Redis', sale.words.expired(example));
        }
        await sale.buy(1);
      });
      if (!hasExpiry) return;
    }
  },
};
