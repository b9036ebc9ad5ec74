/**
 * The cluster under test: three brokers, and a dedicated controller that no fault hits.
 *
 * With combined nodes, an isolated leader would lose the quorum, could not shrink its ISR, and would acknowledge
 * nothing with acks=all. With dedicated controllers, as in production, it can.
 */
export const BROKERS = 3;
export const CONTROLLERS = 1;
export const SESSION_MS = 1000;
export const LAG_MS = 600;

/** Timeouts are shorter than in production, which does not change the order of events. */
export const BROKER_SETTINGS: Readonly<Record<string, string>> = {
  'replica.lag.time.max.ms': String(LAG_MS),
  'broker.session.timeout.ms': String(SESSION_MS),
  'broker.heartbeat.interval.ms': '250',
  'replica.fetch.wait.max.ms': '100',
  'replica.fetch.backoff.ms': '100',
  'replica.socket.timeout.ms': '2000',
  'offsets.topic.num.partitions': '1',
  'auto.leader.rebalance.enable': 'false',
};
