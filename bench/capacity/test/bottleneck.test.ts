import { experiment } from '@mqlab/labs/catalog/capacity/experiment.ts';
import type { ParameterValues } from '@mqlab/labs/kit/parameters/parameter.ts';
import { expect, test } from 'vitest';
import { capacity, flat, planOf } from './command.ts';

test.each([
  ['--ingress 1MB/s --replicas 1', 3, '3 zones'],
  ['--ingress 1MB/s --replicas 1 --optimize', 3, '3 zones'],
  ['--ingress 40MB/s --replicas 1 --cores 8 --disk-size 8TB --zones 3', 3, '3 zones'],
  ['--ingress 1MB/s --replicas 1 --cores 8', 1, '1 replica'],
  ['--ingress 1MB/s --replicas 5 --cores 8', 5, '5 replicas'],
  ['--ingress 1MB/s --zones 2', 4, '2 zones and 3 replicas'],
  ['--ingress 1MB/s --tolerate 2 --cores 8', 4, 'min.insync.replicas=2 with 2 brokers down'],
  ['--ingress 60MB/s --retention 1h --instance m6i.8xlarge', 3, '3 zones and 3 replicas'],
])('with %s, no resource is the bottleneck, because %d brokers are the minimum', async (flags, brokers, reason) => {
  const text = flat(await capacity(flags));
  expect(text).toContain(`That is the minimum for ${reason}.`);
  expect(text).not.toMatch(/bottleneck|least certain/i);
  const { alternatives = [], ...plan } = await planOf(flags);
  expect(plan).toMatchObject({ brokers, minimum: { brokers }, bottleneck: 'availability', sizedBy: 'availability' });
  for (const each of alternatives) expect(each.bottleneck).toBe('availability');
});

test('a resource that needs more brokers than the minimum stays the bottleneck when the zones round the count up', async () =>
  expect(await planOf('--ingress 40MB/s --replicas 1 --cores 8 --disk-size 4TB --zones 3')).toMatchObject({
    brokers: 6,
    bottleneck: 'disk-size',
    minimum: { brokers: 3, setBy: ['zones'] },
  }));

function sweepOfTarget(fixed: ParameterValues): string {
  const givenAt = (value: string | number | boolean) => ({ ...fixed, 'target-utilization': value }) as ParameterValues;
  const predictAt = (value: string | number | boolean) => experiment.predict(givenAt(value), [], 'sim');
  const points = [0.3, 0.9].map((value) => ({ value, given: givenAt(value), readings: predictAt(value) }));
  return (experiment.answer!({ parameter: 'target-utilization', points, predictAt, label: String }) as { en: string })
    .en;
}

test('a sweep of target-utilization says that disk size has a separate limit', () =>
  expect(sweepOfTarget({ ingress: 70e6 })).toMatch(/disk-size at every point.*Disk size has its own limit of 70 %/));

test('a sweep names the minimum if no resource sets the broker count', () =>
  expect(sweepOfTarget({ ingress: 1e6, replicas: 1 })).toMatch(/^No resource.*3 brokers are the minimum for 3 zones/));
