/** The way to the broker for `--seed`, `--reset` and `--effects`. Their traffic gets no faults, and is not the service's. */
import type { BrokerProxy } from './broker.ts';
import { Conversation } from './conversation.ts';
import { Instance } from './instance.ts';
import type { Surroundings } from './launcher.ts';
import { Messages } from './messages.ts';

/** It translates and creates what an instance's proxy does, but reports to a separate conversation. */
export async function openCommandProxy({ settings, broker, processes }: Surroundings): Promise<BrokerProxy> {
  const conversation = new Conversation(await Messages.open(settings), settings.partitions, []);
  return broker.openProxy(new Instance('Command', broker, processes), conversation);
}
