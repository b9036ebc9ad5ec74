/** Records how RabbitMQ delivers the lab's messages. */
import { findRabbitmq } from '@mqlab/bench/peers/rabbitmq/server.ts';
import type { LabRecorder } from '../../kit/recording.ts';
import { showRabbitmq } from './rabbitmq.ts';

export const recorder: LabRecorder = {
  systems: ['rabbitmq'],
  async measure() {
    const found = findRabbitmq();
    if (!found.isThere) return { unavailable: found.why };
    return { versions: { rabbitmq: found.version }, result: await showRabbitmq() };
  },
};
