/** Races between two instances. Each call waits for one of the other instance, so both check before either writes. */
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import type { Interceptor } from '../../../check/service/rig/conversation.ts';
import type { Instance } from '../../../check/service/rig/instance.ts';
import { START_MS_MAX } from '../../../check/service/timing.ts';
import { WORST_CASE } from '../catalog.ts';
import { Database } from '../database/database.ts';
import { Sale } from '../sale/sale.ts';
import { REDIS } from '../sale/shop.ts';
import { SALE_WORDS } from '../sale/words.ts';

const DELAY_MS = 1000 * WORST_CASE.delaySeconds;
/** On a busy machine, an instance can be later than the longest delay. */
const TRIES_MAX = 3;
/** The requests alternate between the instances. */
const RACES = [
  { total: 1, buyers: [1, 2] },
  { total: 2, buyers: [1, 1] },
  { total: 1, buyers: [1, 1] },
  { total: 0, buyers: [1, 1] },
  { total: 2, buyers: [1, 2] },
  { total: 3, buyers: [1, 2, 3, 4, 5, 6, 1, 2] },
] as const;

export const saleRace: FaultPlugin = {
  description: 'Two instances get concurrent requests for the last units, and from one buyer.',
  phase: 'no restart',
  kills: 'later',
  points: () => [{ point: 'buyers' }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig } = scene;
    const words = SALE_WORDS[rig.settings.lang ?? 'en'];
    for (const { total, buyers } of RACES) {
      for (let tries = 0, hasMet = false; !hasMet && tries < TRIES_MAX; tries++) {
        const pair = await pairOf(scene);
        if (pair === undefined) return scene.skip(words.noSecond);
        await Sale.run(scene, total, (sale) => {
          sale.noteFault('', words.lockstep);
          return sale.intercepting(
            lockstep(scene, sale, () => (hasMet = true)),
            () => rush(sale, buyers, pair),
          );
        });
      }
    }
    for (const { total, buyers } of RACES.slice(0, 2)) {
      const pair = await pairOf(scene);
      if (pair === undefined) return scene.skip(words.noSecond);
      await Sale.run(scene, total, (sale) => whileLocked(scene, sale, () => rush(sale, buyers, pair)));
    }
    await Sale.run(scene, 1, (sale) => loseOne(scene, sale));
  },
};

function rush(sale: Sale, buyers: readonly number[], pair: readonly Instance[]): Promise<unknown> {
  return Promise.all(buyers.map((buyer, at) => sale.buy(buyer, pair[at % 2])));
}

async function pairOf({ rig }: Scene): Promise<Instance[] | undefined> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    while (rig.running.length < 2) (await rig.startInstance()).isDelayed = true;
    if (!(await rig.until(() => rig.running.every(({ isReady }) => isReady), START_MS_MAX))) break;
    if (rig.running.length === 2) return rig.running;
  }
  return undefined;
}

/** @param onMeeting Called if the first calls meet. In a later meeting, one instance may be a step ahead. */
function lockstep({ rig }: Scene, sale: Sale, onMeeting: () => void): Interceptor {
  const held = new Map<() => void, Instance>();
  let isFirst = true;
  const release = (): void => {
    isFirst = false;
    for (const resolve of held.keys()) resolve();
    held.clear();
  };
  return (call) => {
    if (![REDIS, 'Produce'].includes(call.channel) || !(sale.isNamedBy(call) || call.role === 'commit')) return 'pass';
    return new Promise<void>((resolve) => {
      held.set(resolve, call.instance);
      if (new Set(held.values()).size < 2) return void rig.clock.after(DELAY_MS, () => held.has(resolve) && release());
      if (isFirst) onMeeting();
      release();
    });
  };
}

/** No proxy sees SQLite. Its write lock holds the writes, and lets the reads pass. */
async function whileLocked(scene: Scene, sale: Sale, work: () => Promise<unknown>): Promise<void> {
  const database = await Database.of(scene);
  if (!(await database?.lock())) return;
  sale.noteFault('', sale.words.locked);
  await Promise.all([work(), scene.rig.clock.sleep(DELAY_MS).finally(() => database!.unlock())]);
}

/** The instance that publishes an order is killed, and none starts in its place. Recovery at startup is not enough. */
async function loseOne({ rig }: Scene, sale: Sale): Promise<void> {
  const killOnce: Interceptor = (call) => {
    if (call.channel !== 'Produce' || !sale.isNamedBy(call) || rig.running.length < 2) return 'pass';
    sale.kill(call.instance, sale.words.removed(call.instance.name));
    return 'disconnect';
  };
  await sale.intercepting(killOnce, () => sale.buy(1).then(() => sale.settle()));
}
