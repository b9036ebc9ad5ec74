/** The figures say what the text says. */
import { expect, test } from 'vitest';
import { openTarget } from '../../kit/targets/open-target.ts';
import { QUICK_TIMES, SIM_TIMES } from './cluster-settings.ts';
import { watermarkPicture } from './figures/watermark.ts';

const SEED = 3;

test('the watermark is the minimum over the replicas in sync, and a deposed leader cuts its log', async () => {
  const settings = { seed: SEED, brokers: 3, controllers: 1, broker: { 'min.insync.replicas': '2', ...QUICK_TIMES } };
  const target = await openTarget('sim', settings);
  try {
    const picture = await target.run(() => watermarkPicture(target, SIM_TIMES.lag));
    expect(picture).toMatchObject({ lagHolds: true, watermarkHolds: true, returnHolds: true });
  } finally {
    await target.close();
  }
}, 60_000);
