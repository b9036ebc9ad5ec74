/**
 * Records which broker each client last sent a Produce or Fetch request to. A client with stale metadata still talks to
 * a former leader, so the partition's leader does not tell where its requests go.
 */
import type { SimTarget } from '../../kit/targets/sim-target.ts';
import { API_KEY_OFFSET, framesOf } from './response-dropper.ts';

const DATA_APIS: ReadonlySet<number> = new Set([0, 1]);

export class Traffic {
  /** The time of the last request, by client and broker. */
  readonly #sentAtMs = new Map<string, number>();
  readonly #target: SimTarget;

  constructor(target: SimTarget, clients: readonly string[]) {
    this.#target = target;
    const brokers = new Map(target.nodes.map(({ host, id }) => [host, id]));
    target.world.network.intercept((event) => {
      if (event.kind !== 'send' || !clients.includes(event.from) || !brokers.has(event.to)) return 'deliver';
      for (const frame of framesOf(event.data())) {
        if (DATA_APIS.has(frame.readInt16BE(API_KEY_OFFSET)))
          this.#sentAtMs.set(`${event.from} ${brokers.get(event.to)}`, target.world.timeMs);
      }
      return 'deliver';
    });
  }

  /** The time since the client's last Produce or Fetch request to the broker, or infinity if it has sent none. */
  msSinceRequest(client: string, broker: number): number {
    return this.#target.world.timeMs - (this.#sentAtMs.get(`${client} ${broker}`) ?? Number.NEGATIVE_INFINITY);
  }
}
