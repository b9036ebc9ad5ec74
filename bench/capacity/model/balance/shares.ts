/** The load of each broker from metrics, which give its shares of the totals, but not its partitions. */
import { diskReadsOf, spreadOf, usageOf } from '../constraints.ts';
import { demandOf } from '../demand.ts';
import type { Question } from '../question.ts';
import type { BrokerUsage, Resource } from './broker-loads.ts';

/** Each share is from 0 to 1, or undefined without its metric. */
export interface BrokerShares {
  readonly broker: string;
  /** Of the bytes from producers, to consumers, and from leaders. */
  readonly ingress: number | undefined;
  readonly reads: number | undefined;
  readonly replication: number | undefined;
  readonly logBytes: number | undefined;
  readonly replicas: number | undefined;
}

/** With all brokers up, because the metrics do not say which broker would take over. */
export function usagesOfShares(question: Question, brokers: readonly BrokerShares[]): BrokerUsage[] {
  const count = brokers.length;
  const all = spreadOf(question, demandOf(question), count);
  const { peak } = all;
  const { rated } = question.hardware;
  return brokers.flatMap(({ broker, ingress = 1 / count, reads = ingress, replication, logBytes, replicas }) => {
    const usage = (name: Resource, demand: number, capacity?: number): BrokerUsage => {
      const even = usageOf(name, question, all, count);
      return { name, broker, demand, capacity: capacity ?? even.capacity, limit: even.limit };
    };
    // A broker follows only the partitions that it does not lead.
    const followed = replication ?? (1 - ingress) / Math.max(1, count - 1);
    const inbound = peak.ingress * ingress + (rated ? 0 : (peak.writes - peak.ingress) * followed);
    const outbound = peak.reads * reads + (rated ? 0 : (peak.outbound - peak.reads) * ingress);
    return [
      ...(logBytes === undefined ? [] : [usage('disk-size', (all.retainedBytes + all.expiredBytes) * logBytes)]),
      usage('disk-throughput', inbound + diskReadsOf(question, all, count) * reads),
      usage('network', inbound, rated?.ingress),
      usage('network', outbound, rated?.egress),
      usage('cpu', (peak.cores * (inbound + outbound)) / (peak.writes + peak.outbound) || 0),
      ...(replicas === undefined ? [] : [usage('partitions', Math.round(all.partitionReplicas * replicas))]),
    ];
  });
}
