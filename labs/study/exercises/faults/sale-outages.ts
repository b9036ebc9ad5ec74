/**
 * Kafka, Redis or the database fails for the ticket's worst case during a sale.
 *
 * A client hides one lost response by sending again. If an outage follows, the service gets an error for a write that
 * has taken effect.
 */
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import type { Interceptor, Outage } from '../../../check/service/rig/conversation.ts';
import { WORST_CASE } from '../catalog.ts';
import { Database } from '../database/database.ts';
import { Sale } from '../sale/sale.ts';
import { REDIS } from '../sale/shop.ts';
import { isRedisWrite, loseResponse } from './sale-steps.ts';
import { endure } from './steps.ts';

const SECONDS = WORST_CASE.rejectionSeconds;
/** The point at which the item sells out during the outage. */
const CROWD = 'crowd';
/** The buyers of each group click at once. Three take the last units, one is too late, and a winner clicks again. */
const CROWD_CLICKS = [[2, 2], [3, 3], [4, 4], [5], [2]];
/**
 * RAISE would be a constraint violation, which a correct service may take for a duplicate. An error at compile time
 * would outlast the trigger, in a connection that has cached the schema.
 */
const FAIL_INSERTS =
  "CREATE TRIGGER mqlab_outage BEFORE INSERT ON orders BEGIN SELECT json_extract('{}', 'outage injected by mqlab'); END";

export const saleKafkaOutage = outageOf(
  'Kafka keeps rejecting an order.',
  ['stored', 'unstored', CROWD],
  async (scene, sale) => {
    let state: 'before' | 'failing' | 'healed' = 'before';
    const reject: Interceptor = (call) => {
      if (call.channel !== 'Produce' || !sale.isNamedBy(call) || state === 'healed') return 'pass';
      if (state === 'failing') return 'denied';
      state = 'failing';
      const action = scene.fault.point === 'stored' ? loseResponse(call, sale) : 'denied';
      sale.noteFault('Kafka', sale.words.rejecting(SECONDS));
      return action;
    };
    await sale.intercepting(reject, () =>
      buyDuring(
        scene,
        sale,
        () => state === 'failing',
        () => (state = 'healed'),
      ),
    );
  },
);

export const saleRedisOutage = outageOf('Redis is unreachable after a write.', ['stored'], async (scene, sale) => {
  const { outages } = scene.rig.conversation;
  const outage: Outage = { channel: REDIS, mode: 'down', affects: () => true, failures: [] };
  let hasBegun = false;
  const cutOff: Interceptor = (call) => {
    if (hasBegun || !isRedisWrite(call) || !(sale.isNamedBy(call) || call.role === 'commit')) return 'pass';
    hasBegun = true;
    // The proxy must forward this call first.
    queueMicrotask(() => {
      outages.add(outage);
      sale.noteFault('Redis', sale.words.unreachable(SECONDS));
    });
    return loseResponse(call, sale);
  };
  await sale.intercepting(cutOff, () =>
    buyDuring(
      scene,
      sale,
      () => hasBegun,
      () => outages.delete(outage),
    ),
  );
});

/** The kill finds an order that waits only in memory. The run without it finds a consumer that has stopped. */
export const saleDatabaseOutage = outageOf('Inserts keep failing.', ['errors', 'kill', CROWD], async (scene, sale) => {
  const { rig, fault } = scene;
  const database = await Database.of(scene);
  if (!(await database?.inject(() => [FAIL_INSERTS]))) return;
  sale.noteFault('', sale.words.failing(SECONDS));
  const kill = (): void => {
    for (const instance of rig.running) sale.kill(instance, sale.words.killed(instance.name));
  };
  const heal = (): Promise<void> => {
    if (fault.point === 'kill') kill();
    // A service that retries inside its transaction keeps the lock that ending the fault needs.
    return database!.heal(['DROP TRIGGER IF EXISTS mqlab_outage'], kill);
  };
  await buyDuring(scene, sale, () => true, heal);
});

function outageOf(
  description: string,
  points: readonly string[],
  script: (scene: Scene, sale: Sale) => Promise<void>,
): FaultPlugin {
  return {
    description,
    phase: 'waiting',
    kills: 'later',
    points: () => points.map((point) => ({ point })),
    smallerSizes: () => [],
    load: (scene) =>
      Sale.run(scene, 4, async (sale) => {
        const told = await sale.buy(1);
        await sale.settle();
        await script(scene, sale);
        await sale.settle();
        // By now, a marker that only covers a double click has expired.
        if (told === 'yes') await sale.buy(1);
      }),
  };
}

/** Every response is given while the earlier orders cannot be completed. */
async function crowdIn({ rig }: Scene, sale: Sale): Promise<void> {
  const groups: Promise<unknown>[] = [];
  for (const buyers of CROWD_CLICKS) {
    groups.push(Promise.all(buyers.map((buyer) => sale.buy(buyer))));
    await Promise.race([groups.at(-1), rig.wait(1000)]);
  }
  await Promise.all(groups);
}

/** One buyer meets the start of the outage. Another arrives during it, when a client may fail at once. */
async function buyDuring(scene: Scene, sale: Sale, hasBegun: () => boolean, heal: () => unknown): Promise<void> {
  const { rig } = scene;
  const start = endure(scene, 1000 * WORST_CASE.backoffSeconds, hasBegun);
  const buyLater = async (): Promise<void> => {
    await rig.wait(1000);
    await sale.buy(3, rig.latest);
  };
  let hasCrowdLeft = false;
  const outlast = async (): Promise<void> => {
    // The service's timers also run while the rig's clock is starved.
    const endMs = rig.clock.real() + 1000 * SECONDS;
    if (hasBegun()) await endure(scene, 1000 * SECONDS, () => hasCrowdLeft || rig.clock.real() >= endMs);
    else scene.skip(sale.words.noStep);
    await heal();
    sale.noteFault('', sale.words.healed);
  };
  const buyers =
    scene.fault.point === CROWD
      ? [crowdIn(scene, sale).then(() => (hasCrowdLeft = true))]
      : [sale.buy(2), start.then(buyLater)];
  await Promise.all([...buyers, start.then(outlast)]);
}
