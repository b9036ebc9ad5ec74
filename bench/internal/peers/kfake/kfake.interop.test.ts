import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { exposedPorts } from '@mqlab/core/test/listening.ts';
import { expect, test, vi } from 'vitest';
import { goBinaries } from '../../../common/toolchains/go.ts';
import { Session } from '../../compare/session.ts';
import { IN_MEMORY, kfakePeer, ON_DISK } from './peers.ts';
import { KFAKE_MODULE } from './program.ts';

// The quick build shares its compiled packages with the other Go programs of the tests.
const built = await goBinaries(KFAKE_MODULE);
if ('missing' in built) console.warn(`skipped: kfake: ${built.missing}`);

test.skipIf('missing' in built).for([IN_MEMORY, ON_DISK])(
  'kfake $where serves records on loopback, and its version states the storage mode',
  async (storage) => {
    const peer = kfakePeer(storage, () => built);
    expect(await peer.find()).toEqual({ isThere: true, version: expect.stringContaining(storage.where) });
    const dataDir = scratchDirectory('kfake');
    const open = (): Promise<Session> => Session.open({ peer, version: '' }, true, dataDir);
    let session = await open();
    try {
      expect(exposedPorts(session.running.pids)).toEqual([]);
      const topics = await session.newTopics(1, 1);
      const { driver } = session;
      const options = { address: session.running.address, topics, batchBytes: 16_384, lingerMs: 0 };
      const producer = await driver.openProducer({ ...options, acks: 'all' });
      const topic = topics[0]!.name;
      expect(await new Promise((settled) => producer.send(topic, 0, Buffer.from('one'), settled))).toBeNull();
      await producer.close();
      if (storage === ON_DISK) {
        await session.close(true);
        session = await open();
      }
      const values: string[] = [];
      const consumer = await driver.openConsumer({
        address: session.running.address,
        assignment: [{ topic, partition: 0 }],
        onMessage: (value) => void values.push(String(value)),
      });
      await vi.waitFor(() => expect(values).toEqual(['one']), { timeout: 30_000 }).finally(() => consumer.close());
    } finally {
      await session.close();
      removeScratch(dataDir);
    }
  },
);
