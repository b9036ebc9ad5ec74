/**
 * A kill or a lost response at each step of a purchase, whatever steps the service has.
 *
 * Each sale gets one fault, at the first kind of write that has had none yet. Counting calls would not do, because the
 * polls of a relay come at any time.
 */
import { COMMIT_APIS } from '../../../check/service/broker-terms.ts';
import { takesEffect } from '../../../check/service/faults/lost-response.ts';
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import type { Action } from '../../../check/service/rig/action.ts';
import type { Call, Interceptor } from '../../../check/service/rig/conversation.ts';
import { STEP_MS } from '../../../check/service/timing.ts';
import { WORST_CASE } from '../catalog.ts';
import { Database } from '../database/database.ts';
import { killInWrite, ROWS_MAX } from '../database/stall.ts';
import { Sale } from '../sale/sale.ts';
import { REDIS } from '../sale/shop.ts';
import { SALE_WORDS } from '../sale/words.ts';

interface Purchase {
  readonly total: number;
  /** The buyer has already bought the item. */
  readonly isRepeat?: true;
  /** The buyer clicks again after the fault. */
  readonly retries?: true;
  /** Another buyer arrives while the order is being published. Only the steps after that get the fault. */
  readonly isOvertaken?: true;
}

type Strike = (call: Call, sale: Sale, scene: Scene) => Action;

const LAST_UNIT: Purchase = { total: 1 };
/** These differ from `LAST_UNIT` only in Redis. */
const OTHERS: readonly Purchase[] = [{ total: 2, retries: true }, { total: 2, isRepeat: true }, { total: 0 }];
const OVERTAKEN: Purchase = { total: 3, isOvertaken: true };
const STEPS_MAX = 24;
/** More calls of one shape for one order are a loop. */
const REPEATS_MAX = 3;

export const saleKill: FaultPlugin = {
  description: 'SIGKILL before and after each write of a purchase.',
  phase: 'restart',
  kills: 'later',
  points: () => ['before', 'after', 'others', 'rows'].map((point) => ({ point })),
  smallerSizes: () => [],

  async load(scene) {
    const { point } = scene.fault;
    if (point === 'rows') return killAtEachRow(scene);
    for (const purchase of point === 'others' ? OTHERS : [LAST_UNIT])
      await atEachStep(scene, purchase, point === 'before' ? killBefore : killAfter);
  },
};

export const saleLostResponse: FaultPlugin = {
  description: 'Each write of a purchase takes effect, and its response is lost.',
  phase: 'no restart',
  points: () => [{ point: 'writes' }],
  smallerSizes: () => [],

  async load(scene) {
    for (const purchase of [LAST_UNIT, ...OTHERS, OVERTAKEN]) await atEachStep(scene, purchase, loseResponse);
  },
};

export function loseResponse(call: Call, sale: Sale): Action {
  sale.noteFault(call.instance.name, sale.words.responseLost(nameOf(call, sale)));
  return 'drop-response';
}

export function isRedisWrite(call: Call): boolean {
  return call.channel === REDIS && takesEffect(call);
}

/** The wait lets a service that does not await the call respond, or take its next step. */
const killBefore: Strike = async (call, sale, { rig }) => {
  await rig.clock.sleep(STEP_MS);
  sale.kill(call.instance, sale.words.killedBefore(call.instance.name, nameOf(call, sale)));
};

const killAfter: Strike = (call, sale) => {
  sale.kill(call.instance, sale.words.killedAfter(call.instance.name, nameOf(call, sale)));
  return 'pass';
};

function nameOf({ channel, label }: Call, { words }: Sale): string {
  return channel === REDIS ? words.call(label, 'Redis') : words.call(channel, 'Kafka');
}

async function atEachStep(scene: Scene, purchase: Purchase, strike: Strike): Promise<void> {
  const { rig } = scene;
  const words = SALE_WORDS[rig.settings.lang ?? 'en'];
  const tried = new Set<string>();
  for (let round = 0; round < STEPS_MAX; round++) {
    let action: Action | undefined;
    await Sale.run(scene, purchase.total, async (sale) => {
      if (purchase.isRepeat) await sale.buy(1).then(() => sale.settle());
      const includesRelay = !OTHERS.includes(purchase);
      const stepsOf = stepNamer(sale, includesRelay);
      let second: Promise<unknown> | undefined;
      let isArmed = !purchase.isOvertaken;
      const overtake = async (): Promise<void> => {
        second = sale.buy(2);
        await Promise.race([second.catch(() => {}), rig.clock.sleep(1000 * WORST_CASE.delaySeconds)]);
        isArmed = true;
      };
      const interceptor: Interceptor = (call) => {
        const steps = stepsOf(call);
        if (!isArmed) return second === undefined && steps.includes('Produce') ? overtake() : 'pass';
        if (action !== undefined || steps.every((step) => tried.has(step))) return 'pass';
        for (const step of steps) tried.add(step);
        action = strike(call, sale, scene);
        return action;
      };
      let mayRetry = false;
      await sale.intercepting(interceptor, async () => {
        mayRetry = (await sale.buy(1)) !== 'sold out';
        if (!includesRelay) return;
        await sale.settle();
        await second;
        // A commit or a cleanup follows the insert.
        await rig.until(() => action !== undefined, 2 * STEP_MS);
      });
      await action;
      if (purchase.retries && mayRetry) await sale.buy(1);
    });
    if (action === undefined) return round === 0 && purchase === LAST_UNIT ? scene.skip(words.noStep) : undefined;
  }
  scene.skip(words.tooManySteps);
}

/** Returns a function that names the steps in a call, such as `DECR stock#1`. They are the same in every sale. */
function stepNamer(sale: Sale, includesRelay: boolean): (call: Call) => string[] {
  const counts = new Map<string, number>();
  let hasBegun = false;
  return (call) => {
    const isNamed = sale.isNamedBy(call) || call.role === 'commit';
    if (['Produce', ...COMMIT_APIS].includes(call.channel)) return isNamed && includesRelay ? [call.channel] : [];
    if (!isRedisWrite(call)) return [];
    hasBegun ||= isNamed;
    const shapes = call.shape!.replaceAll('EVALSHA', 'EVAL').split('; ');
    if (!isNamed) return hasBegun && includesRelay ? shapes : [];
    return shapes.map((shape) => {
      counts.set(shape, Math.min(REPEATS_MAX, (counts.get(shape) ?? 0) + 1));
      return `${shape}#${counts.get(shape)}`;
    });
  };
}

/** A trigger stalls the first row that is written for an order, then the second, and so on. */
async function killAtEachRow(scene: Scene): Promise<void> {
  const database = await Database.of(scene);
  for (let row = 1, isKilled = true; database !== undefined && isKilled && row <= ROWS_MAX; row++) {
    await Sale.run(scene, 1, async (sale) => {
      await sale.instance();
      let purchase: Promise<unknown> | undefined;
      let state: 'working' | 'finished' | 'overdue' = 'working';
      const result = await killInWrite(scene, database, {
        row,
        start() {
          purchase = sale.buy(1).then(() => sale.settle());
          purchase.then(
            () => (state = 'finished'),
            () => (state = 'overdue'),
          );
          return () => state;
        },
        kill: (instance, isInWrite) =>
          sale.kill(
            instance,
            isInWrite ? sale.words.killedInWrite(instance.name, row) : sale.words.killed(instance.name),
          ),
      });
      isKilled = result === 'killed';
      // After a skip, the sale is judged again, when no trigger can be the cause.
      if (result !== 'skipped') await purchase;
    });
    // Every order has a first row.
    if (row === 1 && !isKilled) scene.skip(database.words.notSeen);
  }
}
