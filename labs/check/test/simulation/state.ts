/** What the servers of a machine contain. It does not pass through the engine's proxies, decoders or readers. */
import type { Database } from './store/database.ts';

/** The methods return the values in one topic or queue, without tombstones and aborted records. */
export interface BrokerState {
  /** All that it has ever stored. */
  written(name: string): string[];
  /** Those that await a commit or an acknowledgement, and those that mqlab has skipped. No consumer may be connected. */
  unconsumed(name: string): string[];
}

export interface MachineState {
  readonly broker: BrokerState;
  readonly databases: readonly Database[];
  /** The text of each request that has arrived at `{http}`. */
  readonly requests: readonly string[];
}
