/** What mqlab's own connection uses of amqplib, on the queues in memory. */
import type { ChannelModel, Options } from 'amqplib';
import { REPLY } from '../../../service/brokers/rabbitmq/replies.ts';
import type { Queues } from './queues.ts';

export function adminConnection(queues: Queues): ChannelModel {
  const { topology } = queues;
  const check = (isThere: boolean): void => {
    if (!isThere) throw Object.assign(new Error('NOT_FOUND'), { code: REPLY.notFound });
  };
  const createConfirmChannel = async (): Promise<object> => {
    const positions = new Map<string, number>();
    const channel = {
      on: () => channel,
      close: async () => positions.clear(),
      checkExchange: async (name: string) => check(topology.exchanges.has(name)),
      async checkQueue(name: string) {
        check(topology.queues.has(name));
        return { messageCount: queues.readyIn(name).length };
      },
      async assertQueue(name: string) {
        if (!topology.queues.has(name))
          topology.queues.set(name, { isDurable: true, isExclusive: false, isAutoDelete: false, table: {} });
      },
      assertExchange: async (name: string, type: string) => topology.exchanges.set(name, { type, table: {} }),
      async bindQueue(to: string, exchange: string, routingKey: string) {
        check(topology.queues.has(to));
        topology.bind({ exchange, routingKey, table: {}, to });
      },
      async deleteQueue(name: string) {
        if (queues.readyIn(name).length > 0) throw new Error('PRECONDITION_FAILED');
        queues.delete(name);
      },
      purgeQueue: async (name: string) => queues.purge(name),
      publish(exchange: string, routingKey: string, body: Buffer, options: Options.Publish, confirm: () => void) {
        const { headers = {}, messageId = '', persistent: isPersistent = false } = options;
        queues.publish({ exchange, routingKey, body, headers, messageId, isPersistent });
        confirm();
      },
      /** mqlab only browses, so the message stays in its queue. */
      async get(name: string) {
        const message = queues.readyIn(name)[positions.get(name) ?? 0];
        positions.set(name, (positions.get(name) ?? 0) + 1);
        return message ? { content: message.body, properties: { messageId: message.messageId } } : false;
      },
    };
    return channel;
  };
  const connection = {
    createConfirmChannel,
    connection: { serverProperties: { version: '(simulated)' } },
    on: () => connection,
    close: async () => {},
  };
  return connection as unknown as ChannelModel;
}
