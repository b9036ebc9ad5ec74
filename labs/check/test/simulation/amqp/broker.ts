/** The simulated broker as queues with acknowledgements. RabbitMQ's adapter runs on it unchanged. */
import { GUEST } from '../../../service/brokers/rabbitmq/address.ts';
import { RabbitMq } from '../../../service/brokers/rabbitmq/broker.ts';
import type { Network } from '../../../service/network.ts';
import type { Broker } from '../../../service/rig/broker.ts';
import type { Conversation } from '../../../service/rig/conversation.ts';
import type { Settings } from '../../../service/rig/setup.ts';
import { adminConnection } from './admin.ts';
import type { Queues } from './queues.ts';
import { ServerConnection } from './server.ts';

const RESTART_MS = 5000;

export async function openQueueBroker(
  settings: Settings,
  conversation: Conversation,
  network: Network,
  queues: Queues,
): Promise<Broker> {
  const { port, close } = await network.listen((socket) => new ServerConnection(socket, queues, conversation.clock));
  return new RabbitMq(settings, conversation, {
    address: { ...GUEST, host: '127.0.0.1', port },
    network,
    dial: async () => adminConnection(queues),
    restart: () => conversation.clock.sleep(RESTART_MS).then(() => queues.restart()),
    stop: async () => close(),
  });
}
