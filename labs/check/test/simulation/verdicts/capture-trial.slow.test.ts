import { expect, test } from 'vitest';
import { tryCopies } from '../../../service/capture/trial.ts';
import { settingsOf } from '../../../service/setup/settings.ts';
import { charge, consuming, type Handler } from '../parts.ts';
import type { Script } from '../script.ts';
import { openSimulatedRig, optionsFor } from '../simulate.ts';
import { VirtualClock } from '../virtual-clock.ts';

/** The producer's own messages have left their ids in `orders` and `charges`. */
function trialOf(handle: Handler) {
  const script: Script = async (service) => {
    await service.db.claim('orders', { id: 'of-the-producer' });
    void service.every(1000, () => service.db.select('orders'));
    await consuming(handle)(service);
  };
  const clock = new VirtualClock();
  return clock.run(async () => {
    const rig = await openSimulatedRig(
      settingsOf(optionsFor(script, { message: '{"id":"{id}","amount":1{n}}' })),
      script,
      clock,
    );
    return tryCopies(rig, ['orders', 'charges']).finally(() => rig.close());
  });
}

test("a copy needs no row if the service only polls the producer's table", async () => {
  expect(await trialOf(charge)).toMatchObject({ needed: [], error: undefined });
});

test("a copy needs the producer's row if the service looks for it, even by another field and without failing", async () => {
  const trial = await trialOf((service, order) =>
    service.db.select('orders', { where: { id: order.amount } }).then(() => charge(service, order)),
  );
  expect(trial).toMatchObject({ needed: ['orders'], path: ['amount'], error: undefined });
});
