import { expect, test } from 'vitest';
import { assess, type Layout } from '../../test/placements.ts';

const disks = [[100], [100], [100]];
/** Twelve partitions, with the assignments of `kafka-topics --replica-assignment` in turn. */
function twelve(assignment: string, each: Omit<Layout['partitions'][number], 'on'>): Layout['partitions'] {
  const lists = assignment.split(',').map((list) => list.split(':').map(Number));
  return Array.from({ length: 12 }, (_, at) => ({ on: lists[at % lists.length]!, ...each }));
}
const EVEN = '1:2:3,2:3:1,3:1:2,1:3:2,2:1:3,3:2:1';

test('after an expansion, the headroom is that of the full brokers, and the move must outrun its own ingress', () => {
  const { plan, fullest, remedy } = assess({ disks, partitions: twelve('1:2,2:1', { gb: 7.5, mbps: 1 }) });
  expect(plan.headroom).toEqual({ factor: expect.closeTo(70 / 90), limitedBy: 'disk-size' });
  expect(fullest).toMatchObject({ broker: 1, demand: 90e9, evenUtilization: 0.6 });
  // A leader's throttle carries 8 MB/s of new records to both followers, and half of the 84 MB/s that are left.
  const seconds = expect.closeTo(60e9 / (50e6 - 8e6));
  expect(remedy).toMatchObject({ action: 'move-replicas', replicas: 8, bytes: 60e9, throttle: 50e6, seconds });
});

test.each<[string, Layout]>([
  ['a balanced cluster', { disks, partitions: twelve(EVEN, { gb: 5, mbps: 3 }) }],
  ['an almost empty cluster', { disks, partitions: twelve('1:2', { gb: 0.1, mbps: 0.1 }) }],
  ['data in proportion to unequal disks', { disks: [[200], [100], [100]], partitions: twelve('1:2,3:1', { gb: 10 }) }],
])('%s gets no warning and no remedy', (_, layout) => {
  expect(assess(layout)).toMatchObject({ fullest: null, remedy: null });
});

test.each<[string, Layout, object | null, object]>([
  [
    'a smaller disk',
    { disks: [[100], [100], [50]], partitions: twelve('1:2,2:3,3:1', { gb: 5 }) },
    { broker: 3 },
    { action: 'move-replicas' },
  ],
  [
    'one full log directory',
    { disks: [[100, 100], [200], [200]], partitions: twelve(EVEN, { gb: 8 }) },
    { directory: '/d0' },
    { replicasWithinBrokers: 6, bytes: 48e9 },
  ],
  [
    'leaders that did not return after a restart',
    { disks, partitions: twelve(EVEN, { mbps: 2, leader: 2 }) },
    { name: 'network', broker: 2 },
    { action: 'elect-leaders', bytes: 0 },
  ],
  [
    'one preferred leader for all partitions',
    { disks, partitions: twelve('1:2:3', { mbps: 2 }) },
    { name: 'network', broker: 1 },
    { action: 'reorder-replicas', bytes: 0 },
  ],
  [
    'evenly full disks',
    { disks, partitions: twelve(EVEN, { gb: 7 }) },
    null,
    { action: 'add-brokers', addedBrokers: [{ id: 4 }], bytes: 63e9 },
  ],
  [
    'a rack with one broker',
    { disks: [...disks, [100]], racks: [...'abca'], partitions: twelve('1:2:3,4:3:2', { gb: 7 }) },
    { broker: 2 },
    { addedBrokers: [{ rack: 'b' }, { rack: 'c' }] },
  ],
  [
    'a huge partition',
    { disks, partitions: [...twelve('2:3', {}), { on: [1, 2], gb: 75 }] },
    { broker: 2 },
    { action: 'split-partition', partition: 12, name: 'disk-size' },
  ],
  [
    'a hot partition',
    { disks, partitions: [...twelve('2:3', {}), { on: [1, 2], mbps: 35 }] },
    { broker: 1 },
    { action: 'split-partition', name: 'network' },
  ],
  ['a broker that is down', { disks, down: [3], partitions: twelve(EVEN, {}) }, null, { action: 'restart-brokers' }],
])('%s gets its own remedy', (_, layout, fullest, remedy) => {
  expect(assess(layout)).toMatchObject({ fullest, remedy });
});

test.each([
  ['partitions', { partitionsMax: 10 }],
  ['disk-throughput', { diskBytesPerSecond: 18e6 }],
  ['cpu', { cores: 0.01 }],
])('%s is that of the fullest broker', (name, hardware) => {
  const { plan, even } = assess({ disks, partitions: twelve('1:2,2:1', { mbps: 1 }) }, hardware, { tolerate: 0 });
  const [actual, mean] = [plan, even].map(({ constraints }) => constraints.find((each) => each.name === name)!);
  expect(actual).toMatchObject({ holds: false, demand: expect.closeTo(1.5 * mean!.demand) });
});

test('no throttle is proposed if the free bandwidth is below the ingress of the moving partitions', () => {
  const partitions = twelve('1:2,2:1', { mbps: 7 });
  expect(assess({ disks, partitions }, {}, { tolerate: 0 }).remedy).toMatchObject({ throttle: null, seconds: null });
});

const SIZES = [8.2, 8.2, 11.6, 10.6, 12.8, 11.2, 10.2, 12, 10.4, 8, 10, 6.8];
const sized = (assignment: string) => twelve(assignment, {}).map((each, at) => ({ ...each, gb: SIZES[at]! }));

test.each([88, 90, 95, 100])('full disks of %i GB only give replicas to a new broker, which is enough', (gb) => {
  const { remedy } = assess({ disks: Array(4).fill([gb]), partitions: sized('1:2,2:3,3:1') });
  expect(remedy!.action).toBe('move-replicas');
  for (const { partition, replicas } of 'moves' in remedy! ? remedy.moves : [])
    expect([...partition.isr, 4]).toEqual(expect.arrayContaining(replicas.map(({ broker }) => broker)));
});

test.each([210, 220, 230, 240, 250])('one large partition on disks of %i GB needs no more brokers', (gb) => {
  const partitions = [{ on: [1, 2], gb: 140 }, ...sized('2:3,1:3,1:3,2:4,2:4,1:4')];
  expect(assess({ disks: Array(4).fill([gb]), partitions }).remedy!.action).toBe('move-replicas');
});
