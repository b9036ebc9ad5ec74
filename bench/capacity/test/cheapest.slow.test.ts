import fc from 'fast-check';
import { expect, test } from 'vitest';
import { planOf } from './command.ts';

const oneOf = (...flags: string[]): fc.Arbitrary<string> => fc.constantFrom(...flags);

/** The second kind of load needs about as many partitions as the brokers of some size allow. */
const loads = fc
  .tuple(
    fc.oneof(
      fc.integer({ min: 1, max: 200 }).map((rate) => `--ingress ${rate}MB/s`),
      fc
        .tuple(fc.constantFrom(1000, 1500, 2000, 4000), fc.integer({ min: -2, max: 1 }))
        .map(([limit, more]) => `--messages-per-second ${limit + more} --consumer-ms-per-record 600`),
    ),
    oneOf('', '--retention 1h', '--retention 14d', '--compression zstd --keyed'),
    oneOf('', '--provider ec2', '--provider gcp', '--provider azure', '--provider msk-express', '--zones 2'),
  )
  .map((flags) => flags.filter(Boolean).join(' '));

test('no nearby count of partitions or brokers, and no nearby disk, gives a cheaper plan that holds', async () => {
  let compared = 0;
  const property = fc.asyncProperty(loads, async (flags) => {
    const { partitions, brokers, policy, hardware, cost, cheapest } = await planOf(flags);
    if (cheapest === null) return;
    const nearby = [
      ...[-2, -1, 1].map((more) => `--partitions ${Math.max(1, partitions + more)}`),
      ...[-1, 1].map((more) => `--brokers ${Math.max(3, brokers + more * policy.zones)} --optimize`),
      ...(hardware.diskBytes === null ? [] : [`--disk-size ${Math.floor((0.9 * hardware.diskBytes) / 2 ** 30)}GiB`]),
    ];
    for (const choice of nearby) {
      const other = await planOf(`${flags} ${choice}`).catch((error: Error) => {
        if (!error.message.includes('--optimize:')) throw error;
      });
      if (other === undefined || [...other.unmet, ...other.violations, ...other.advisedPartitions].length > 0) continue;
      expect(cost.total, choice).toBeLessThanOrEqual(other.cost.total * 1.01);
      compared++;
    }
  });
  const examples: [string][] = [['--messages-per-second 1000 --consumer-ms-per-record 600']];
  await fc.assert(property, { seed: 5, numRuns: Number(process.env.MQLAB_PLANS ?? 8), examples, endOnFailure: true });
  expect(compared).toBeGreaterThan(15);
});

test('the advised partition count is not rounded up beyond the limit of the brokers', async () => {
  const plan = await planOf('--messages-per-second 1000 --consumer-ms-per-record 600 --partitions 9');
  expect(plan.advisedPartitions).toMatchObject([{ partitions: 1000 }]);
});
