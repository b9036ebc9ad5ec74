/** The lab's load: one producer sends 1 KiB records, acknowledged by all replicas that the system requires. */

import { randomTextPayload } from '@mqlab/bench/common/workload/payload.ts';
import type { Session } from '@mqlab/bench/internal/compare/session.ts';
import { loadPeer, type PeerLoadResult } from '@mqlab/bench/internal/load/peer-load.ts';
import type { PeerTopic } from '@mqlab/bench/internal/peers/peer.ts';
import { RECORD_BYTES } from './measured.ts';

const SEED = 20_260_107;
const PAYLOAD = randomTextPayload(RECORD_BYTES, SEED);

export interface LoadTimes {
  /** Unmeasured time before each window. */
  readonly warmupMs: number;
  readonly measureMs: number;
}

/** `max` sends as fast as acknowledgements allow. */
export function loadTopics(
  session: Session,
  topics: readonly PeerTopic[],
  recordsPerSecond: number | 'max',
  { warmupMs, measureMs }: LoadTimes,
): Promise<PeerLoadResult> {
  const setting = {
    topics,
    acks: 'all',
    keys: 'none',
    batchBytes: 65_536,
    // No linger at low rates, so latency does not include a batching delay.
    lingerMs: recordsPerSecond === 'max' ? 5 : 0,
    producers: 1,
    consumers: 0,
    outstandingBytesMax: 4 * 1024 * 1024,
    recordsPerSecond,
    warmupMs,
    measureMs,
    drainMsMax: 3_000,
  } as const;
  return loadPeer(session.target, setting, PAYLOAD);
}
