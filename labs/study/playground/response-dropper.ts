/**
 * Drops the next Produce response. The leader has appended the batch, but the connection closes before the producer
 * receives the acknowledgement.
 *
 * Responses to other requests on the connection are not dropped. Requests are tracked from the start, because one may
 * already be in flight when the command arrives.
 */
import type { NetworkEvent, NetworkVerdict, SimNetwork } from '@mqlab/core/ports/sim/network.ts';
import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';

const PRODUCE = 0;
/**
 * Request header: length i32, API key i16, version i16, correlation id i32. Response header: length i32, correlation id
 * i32.
 */
export const API_KEY_OFFSET = 4;
const REQUEST_CORRELATION_OFFSET = 8;
const RESPONSE_CORRELATION_OFFSET = 4;
const REQUESTS_MAX = 1000;

export class ResponseDropper {
  readonly #app: string;
  readonly #requests = new BoundedMap<string, true>(REQUESTS_MAX);
  #toLose = 0;

  constructor(network: SimNetwork, app: string) {
    this.#app = app;
    network.intercept((event) => this.#judge(event));
  }

  get isWaiting(): boolean {
    return this.#toLose > 0;
  }

  loseNext(): void {
    this.#toLose = 1;
  }

  #judge(event: NetworkEvent): NetworkVerdict {
    if (event.kind !== 'send') return 'deliver';
    if (event.from === this.#app) {
      for (const frame of framesOf(event.data())) {
        if (frame.readInt16BE(API_KEY_OFFSET) !== PRODUCE) continue;
        this.#requests.set(`${event.connectionId} ${frame.readInt32BE(REQUEST_CORRELATION_OFFSET)}`, true);
      }
      return 'deliver';
    }
    if (event.to !== this.#app) return 'deliver';
    for (const frame of framesOf(event.data())) {
      const isProduce = this.#requests.delete(
        `${event.connectionId} ${frame.readInt32BE(RESPONSE_CORRELATION_OFFSET)}`,
      );
      if (!isProduce || this.#toLose === 0) continue;
      this.#toLose--;
      return 'drop-connection-before';
    }
    return 'deliver';
  }
}

/** Splits sent data into frames. The data is assumed to start at a frame boundary. */
export function* framesOf(data: Buffer): Generator<Buffer> {
  for (let at = 0; at + REQUEST_CORRELATION_OFFSET <= data.length;) {
    const end = at + 4 + data.readInt32BE(at);
    if (end <= at) return;
    yield data.subarray(at);
    at = end;
  }
}
