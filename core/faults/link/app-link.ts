import { addressText } from '../../ports/address.ts';
import type { Clock } from '../../ports/clock.ts';
import { type Address, type Network, NetworkError } from '../../ports/network.ts';
import { realClock } from '../../ports/real/clock.ts';
import { type LinkDirection, Links } from './links.ts';

export type { LinkDirection };

/**
 * Applies the faults of `Links` to the connections that are opened through `network`, by broker address.
 *
 * @deprecated Use `KafkaProxy.links`, which also works for third-party clients.
 */
export class AppLink {
  readonly network: Network;
  private readonly links: Links;

  constructor(network: Network, clock: Clock = realClock()) {
    const links = new Links(clock);
    this.links = links;
    this.network = {
      listen: (address, onConnection) => network.listen(address, onConnection),
      connect: async (address, timeoutMs) => {
        if (links.isKilled) throw new NetworkError('ECONNREFUSED', 'the application process is gone');
        return links.attach(await network.connect(address, timeoutMs), 'broker', addressText(address));
      },
    };
  }

  cut(direction: LinkDirection, address?: Address): void {
    this.links.cut(direction, address && addressText(address));
  }

  heal(address?: Address): void {
    this.links.heal(address && addressText(address));
  }

  loseNextAnswer(): void {
    this.links.dropNextResponse();
  }

  breakAll(): void {
    this.links.breakAll();
  }

  kill(): void {
    this.links.kill();
  }

  async close(): Promise<void> {
    this.kill();
  }
}
