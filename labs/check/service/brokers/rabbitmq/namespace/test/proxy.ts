// The proxy of a check, without a service. As a program, it takes a URL and a lease, and prints the proxy's URL.
import { Conversation } from '../../../../rig/conversation.ts';
import { Instance } from '../../../../rig/instance.ts';
import { Messages } from '../../../../rig/messages.ts';
import { settingsOf } from '../../../../setup/settings.ts';
import { RabbitMq } from '../../broker.ts';

export async function openProxy(url: string, leaseMs?: number, definitions?: string) {
  const settings = settingsOf({ broker: url, definitions, command: ['unused'], effects: () => [] });
  const conversation = new Conversation(await Messages.open(settings), 1, []);
  const broker = await RabbitMq.open(settings, conversation, undefined, leaseMs);
  const proxy = await broker.openProxy(new Instance('Program', broker, undefined as never), conversation);
  return {
    url: proxy.addresses.amqp!,
    host: broker.host,
    broker,
    messages: conversation.messages,
    close: () => proxy.close().then(() => broker.close()),
  };
}

if (import.meta.main) console.log((await openProxy(process.argv[2]!, Number(process.argv[3]))).url);
