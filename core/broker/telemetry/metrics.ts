import type { RequestTally } from './request-tally.ts';

/** Counters of a topic since the start of the broker. */
export interface TopicMetrics {
  records: number;
  bytesProduced: number;
  bytesFetched: number;
}

/** The broker's counters, in addition to `NetworkMetrics`. All fields but `eventLoopBusy` only increase. */
export interface BrokerMetrics {
  connectionsAccepted: number;
  connectionsClosed: number;
  /** By API name. */
  readonly requests: Map<string, number>;
  /** By topic name. Only client traffic is counted. */
  readonly topics: Map<string, TopicMetrics>;
  /** Records which client used which API. Null if disabled. */
  tally: RequestTally | null;
  /** Invalid frames: malformed, of unknown keys or versions, too large. */
  requestsRefused: number;
  /** Failed SASL authentications and TLS handshakes. */
  loginsFailed: number;
  recordsProduced: number;
  bytesProduced: number;
  batchesProduced: number;
  bytesFetched: number;
  /**
   * The utilization of the event loop in the last ten seconds, from 0 to 1: at 1 the broker is saturated. Not measured
   * in simulations.
   */
  eventLoopBusy: number;
}

export function newBrokerMetrics(): BrokerMetrics {
  return {
    connectionsAccepted: 0,
    connectionsClosed: 0,
    requests: new Map(),
    topics: new Map(),
    tally: null,
    requestsRefused: 0,
    loginsFailed: 0,
    recordsProduced: 0,
    bytesProduced: 0,
    batchesProduced: 0,
    bytesFetched: 0,
    eventLoopBusy: 0,
  };
}

export function topicMetrics({ topics }: BrokerMetrics, topic: string): TopicMetrics {
  let found = topics.get(topic);
  if (found === undefined) topics.set(topic, (found = { records: 0, bytesProduced: 0, bytesFetched: 0 }));
  return found;
}
