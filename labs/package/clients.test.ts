import { withBroker } from '@mqlab/core/sim-cluster/test-cluster.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Producer } from './clients.ts';

test('an exception in a delivery callback becomes one process warning by default', async () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  await withBroker({}, async ({ ports }) => {
    const producer = new Producer(ports, { 'bootstrap.servers': 'broker:9092' });
    for (const value of ['a', 'b'])
      producer.send({ topic: 'orders', value }, () => {
        throw new Error('not stored');
      });
    await producer.close();
  });
  expect(emitWarning.mock.calls).toEqual([['A delivery callback threw: not stored', 'MqlabWarning']]);
});
