import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Producer } from './clients.ts';

test('an exception in a delivery callback becomes one process warning by default', async () => {
  await using kafka = await startBroker({ topics: ['orders'] });
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  const producer = new Producer({ 'bootstrap.servers': kafka.bootstrapServers });
  for (const value of ['a', 'b'])
    producer.send({ topic: 'orders', value }, () => {
      throw new Error('not stored');
    });
  await producer.close();
  expect(emitWarning.mock.calls).toEqual([['A delivery callback threw: not stored', 'MqlabWarning']]);
});
