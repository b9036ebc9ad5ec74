/** Runs the routing, ordering and dead-letter experiments on a temporary RabbitMQ node. */

import type { LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { open } from '@mqlab/bench/internal/peers/rabbitmq/amqp-driver.ts';
import { findRabbitmq, startRabbitmq } from '@mqlab/bench/internal/peers/rabbitmq/server.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { deadLetters } from './dead-letters.ts';
import { processingOrder, versionOf } from './ordering.ts';
import { CASES, type Case, QUEUE_TYPES, type QueueType, type Results, SAFEGUARDS } from './results.ts';
import { publishUnroutable, route } from './routing.ts';

export const recorder: LabRecorder<Results> = {
  systems: ['rabbitmq'],
  async measure() {
    const found = findRabbitmq();
    if (!found.isThere) return { unavailable: found.why };
    const dataDir = scratchDirectory('rabbitmq-routing');
    const server = await startRabbitmq(dataDir);
    try {
      const { connection } = await open(server.address);
      const result: Results = {
        routed: await route(connection),
        unroutable: await runEach(SAFEGUARDS, (safeguard) => publishUnroutable(connection, safeguard)),
        processed: await runEach(Object.keys(CASES) as Case[], (name) =>
          runEach(Object.keys(QUEUE_TYPES) as QueueType[], (type) => processingOrder(connection, type, CASES[name])),
        ),
        deadLetters: await deadLetters(connection),
      };
      await connection.close();
      return { versions: { rabbitmq: versionOf(connection) }, result };
    } finally {
      await server.stop();
      removeScratch(dataDir);
    }
  },
};

async function runEach<Key extends string, Value>(
  keys: readonly Key[],
  run: (key: Key) => Promise<Value>,
): Promise<Record<Key, Value>> {
  const values = {} as Record<Key, Value>;
  for (const key of keys) values[key] = await run(key);
  return values;
}
