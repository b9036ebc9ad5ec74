import { expect, test } from 'vitest';
import { withGroup } from './simulated-group.ts';

test('a live partition that gets a small share of its member is forecast to expire while the larger one drains', () =>
  withGroup([{ name: 'orders', partitions: 2, configs: { 'retention.ms': '65000' } }], async (group) => {
    // Each fetch has one batch of each partition, so it has few of the large records.
    await group.produce('orders', 1200, () => ({ partition: 1, value: 'x'.repeat(2000) }));
    await group.produce('orders', 2400, () => ({ partition: 0, value: 'x'.repeat(300) }));
    await group.start(1, { ms: { orders: 20 }, settings: { 'max.partition.fetch.bytes': 17_000 } });
    const { backlog, loss } = await group.forecast();
    const [fast, starved] = backlog.partitions.map(({ commitRate }) => commitRate!);
    expect(fast! / starved!).toBeGreaterThan(4);
    expect(loss!.partition.index).toBe(1);
  }));
