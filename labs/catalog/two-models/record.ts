/** Records how RabbitMQ delivers the lab's messages. */

import type { LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { findRabbitmq } from '@mqlab/bench/internal/peers/rabbitmq/server.ts';
import { showRabbitmq } from './rabbitmq.ts';

export const recorder: LabRecorder = {
  systems: ['rabbitmq'],
  async measure() {
    const found = findRabbitmq();
    if (!found.isThere) return { unavailable: found.why };
    return { versions: { rabbitmq: found.version }, result: await showRabbitmq() };
  },
};
