import fc from 'fast-check';
import { expect, test } from 'vitest';
import { designViolations, violationsOf } from '../providers/limits.ts';
import { PROVIDER_DATA, PROVIDERS, providerOfHardware } from '../providers/providers.ts';
import { GIB, withVolume } from '../providers/volume.ts';
import { between, question, questionsUpTo } from '../test/questions.ts';
import { optimizeDesigns } from './alternatives.ts';
import { CONSTRAINT_NAMES, holds } from './constraints.ts';
import { costOf } from './cost.ts';
import { demandOf } from './demand.ts';
import { optimize } from './optimize.ts';
import { type Hardware, type Question, scaled } from './question.ts';

const questions = questionsUpTo(8);
const spaceOf = ({ hardware }: Question) => ({ types: [...providerOfHardware(hardware)!.instances.values()] });

/** Judges a cluster without the optimizer's shortcuts. Returns Infinity if it fails or is not sold. */
function priceOf(asked: Question, hardware: Hardware, brokers: number): number {
  const each = { ...asked, hardware };
  const demand = demandOf(each);
  const isValid =
    violationsOf(each, brokers).length === 0 && CONSTRAINT_NAMES.every((name) => holds(name, each, demand, brokers));
  return isValid ? costOf(each, demand, brokers).total! : Infinity;
}

/** The limits, written out again from the providers' documentation. */
function expectSold({ hardware, zones, topics }: Question, brokers: number): void {
  const { provider, name, diskBytes, provisionedBytesPerSecond = 0, hasLocalDisk } = hardware;
  expect(brokers % zones).toBe(0);
  if (provider!.startsWith('msk')) expect([brokers <= 60, [2, 3].includes(zones)]).toEqual([true, true]);
  if (provider === 'msk-express') expect([zones, ...new Set(topics.map(({ replicas }) => replicas))]).toEqual([3, 3]);
  if (provider === 'msk-express' || hasLocalDisk) return;
  const limits = {
    msk: [16_384, 1000 * 2 ** 20],
    ec2: [65_536, 750 * 2 ** 20],
    gcp: [65_536, 0],
    azure: [65_536, 750e6],
  };
  const [gib, throughput] = limits[provider as keyof typeof limits];
  expect([Number.isInteger(diskBytes / GIB), diskBytes / GIB <= gib!]).toEqual([true, true]);
  expect(provisionedBytesPerSecond).toBeLessThanOrEqual(throughput!);
  if (/^kafka\.(.*\.x?large|m5\.2xlarge)$/.test(name)) expect(provisionedBytesPerSecond).toBe(0);
}

test("every cluster that the optimizer proposes meets all sizing constraints and the cloud provider's limits", () => {
  let proposed = 0;
  const property = fc.property(questions, (asked) => {
    const optimized = optimizeDesigns(asked, spaceOf(asked), true);
    if (optimized === null) return;
    const { hardware, brokers, dollarsPerMonth } = optimized.cheapest;
    const first = { question: { ...asked, hardware }, plan: { brokers, cost: { total: dollarsPerMonth } } };
    for (const { question, plan } of [first, ...optimized.alternatives]) {
      expectSold(question, plan.brokers);
      expect(priceOf(question, question.hardware, plan.brokers)).toBeCloseTo(plan.cost.total!, 6);
      proposed++;
    }
  });
  fc.assert(property, { seed: 47, numRuns: 200 });
  expect(proposed).toBeGreaterThan(300);
});

test('no valid cluster with a nearby broker count, disk size or disk throughput is cheaper than the optimizer’s choice', () => {
  let valid = 0;
  const property = fc.property(questions, between(1, 2000), (asked, extraGib) => {
    fc.pre(designViolations(asked).length === 0);
    const { volume } = providerOfHardware(asked.hardware)!;
    const space = spaceOf(asked);
    const found = optimize(asked, space);
    const { retainedBytes } = demandOf(asked);
    for (const type of space.types.filter(({ isNamedOnly }) => !isNamedOnly)) {
      const best = found.find(({ hardware }) => hardware.name === type.name);
      const steps = Array.from({ length: 7 }, (_, i) => (best?.brokers ?? 48) + (i - 2) * asked.zones);
      for (const brokers of new Set([asked.zones, ...steps].filter((each) => each > 0))) {
        const [bestGib, tight] = [
          (best?.hardware.diskBytes ?? 0) / GIB,
          Math.ceil(retainedBytes / brokers / 0.7 / GIB),
        ];
        const sizes = [10, bestGib - 1, bestGib, tight + 3, tight + 20, tight + extraGib, 16_384].filter(
          (gib) => gib >= 10,
        );
        const unit = volume?.provisioned?.unitBytes ?? 0;
        const rate = best?.hardware.provisionedBytesPerSecond ?? 300 * unit;
        const rates = unit === 0 ? [undefined] : [undefined, rate - unit, rate, Math.ceil((0.7 * rate) / unit) * unit];
        const machines =
          volume === null || type.hasLocalDisk
            ? [type]
            : sizes.flatMap((gib) => rates.map((each) => withVolume(type, volume, gib * GIB, each)));
        const cheapest = Math.min(...machines.map((each) => priceOf(asked, each, brokers)));
        if (cheapest < Infinity) valid++;
        expect(cheapest).toBeGreaterThanOrEqual((best?.dollarsPerMonth ?? Infinity) - 1e-6);
      }
    }
    const prices = found.map(({ dollarsPerMonth }) => dollarsPerMonth);
    expect(prices).toEqual(prices.toSorted((a, b) => a - b));
  });
  fc.assert(property, { seed: 47, numRuns: 40 });
  expect(valid).toBeGreaterThan(1000);
});

test('the cheapest cluster for a higher load never costs less', () => {
  const property = fc.property(questions, between(100, 300), (asked, percent) => {
    const price = (each: Question): number => optimize(each, spaceOf(each))[0]?.dollarsPerMonth ?? Infinity;
    expect(price(scaled(asked, percent / 100))).toBeGreaterThanOrEqual(price(asked));
  });
  fc.assert(property, { seed: 47, numRuns: 100 });
});

test('more brokers are chosen if they cost less than provisioned throughput', () => {
  const { instances, prices } = PROVIDERS.get('msk')!;
  const asked = {
    ...question({ bytesPerSecond: 250e6, retentionSeconds: 60, batchBytes: 1e6 }, {}, { zones: 3 }),
    prices,
  };
  const brokersAt = (dollarsPerHour: number): number =>
    optimize(asked, { types: [{ ...instances.get('kafka.m7g.8xlarge')!, dollarsPerHour }] })[0]!.brokers;
  expect([brokersAt(3), brokersAt(0.01)]).toEqual([3, 6]);
});

test.each(Object.entries(PROVIDER_DATA))(
  'the price and instance data of provider %s has dated source URLs',
  (_, { sources, date }) => {
    expect(date).toMatch(/^\d{4}-\d\d-\d\d$/);
    expect(sources.length).toBeGreaterThan(0);
    for (const each of sources) expect(`${each.url} ${each.date}`).toMatch(/^https:\S+ .*\d{4}-\d\d-\d\d$/);
  },
);
