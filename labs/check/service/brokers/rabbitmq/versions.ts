/**
 * What a later RabbitMQ would do differently with this service, according to the release notes of 4.0 and 4.3.
 *
 * Invariant: the verdict is that of the server which ran. A warning needs a message that a later one would have lost.
 */
import type { Warning } from '../../result.ts';
import { DEFAULT_DELIVERY_LIMIT } from './queues.ts';
import type { VirtualHost } from './virtual-host.ts';

export function versionNotes(host: VirtualHost): string[] {
  const { admin, habits, topology } = host;
  const unlimited = unlimitedQueues(host);
  return [
    unlimited.length > 0 &&
      `RabbitMQ ${admin.version} has no delivery limit for ${unlimited.join(', ')}. Since 4.0, a quorum queue drops or dead-letters a message after ${DEFAULT_DELIVERY_LIMIT} redeliveries.`,
    admin.isBefore(4, 0) &&
      habits.republishesDeaths &&
      'The service republishes messages with their x-death header. Since RabbitMQ 4.0, the count in it then starts again, so it cannot limit the retries.',
    admin.isBefore(4, 3) &&
      [...topology.queues.values()].some(({ isDurable, isExclusive }) => !isDurable && !isExclusive) &&
      'The service declares a queue that is neither durable nor exclusive. Since 4.3, RabbitMQ rejects that by default.',
  ].flatMap((note) => note || []);
}

export function deliveryLimitWarnings(host: VirtualHost, service: string): Warning[] {
  return unlimitedQueues(host)
    .filter((queue) => host.queues.droppingAtDefaultLimit.has(queue))
    .map((queue) => ({
      kind: 'delivery-limit',
      text: `The quorum queue ${queue} redelivered a message to ${service} more than ${DEFAULT_DELIVERY_LIMIT} times, which RabbitMQ ${host.admin.version} allows. RabbitMQ 4.0 would have dropped it at the default delivery limit, because the queue has no dead-letter queue.`,
      fix: 'Give the queue a dead-letter exchange, and bind a durable queue to it. If a policy does that, add --dead-letter-queue NAME.',
    }));
}

function unlimitedQueues(host: VirtualHost): string[] {
  const hasLimit = (queue: string): boolean => 'x-delivery-limit' in host.topology.queues.get(queue)!.table;
  return host.admin.isBefore(4, 0)
    ? [...host.queues.consumed].filter((each) => host.isQuorum(each) && !hasLimit(each))
    : [];
}
