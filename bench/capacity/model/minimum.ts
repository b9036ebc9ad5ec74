/** The smallest cluster that the zones, the replicas and the tolerated failure allow, whatever the load. */
import { counted } from '@mqlab/reports/format.ts';
import type { Demand } from './demand.ts';
import type { Question } from './question.ts';
import { replicasForWrites } from './write-stop.ts';

export interface Minimum {
  readonly brokers: number;
  /** `failure` means that `min.insync.replicas` brokers must survive the tolerated failure. */
  readonly setBy: readonly ('zones' | 'replicas' | 'failure')[];
}

export function minimumOf(question: Question, { replicas, minInSyncReplicas }: Demand): Minimum {
  const { zones } = question;
  const available = Math.max(replicas, replicasForWrites(question, minInSyncReplicas));
  const brokers = Math.ceil(available / zones) * zones;
  const setBy: Minimum['setBy'][number][] = [];
  if (zones > 1 && (brokers === zones || brokers > available)) setBy.push('zones');
  if (available >= zones) setBy.push(available === replicas ? 'replicas' : 'failure');
  return { brokers, setBy };
}

/** Such as `the minimum for 3 zones and 3 replicas`. */
export function minimumText(question: Question, demand: Demand): string {
  const { zones, tolerate } = question;
  const down = tolerate === 'zone' ? 'one zone' : counted(tolerate, 'broker');
  const reasons = {
    zones: counted(zones, 'zone'),
    replicas: counted(demand.replicas, 'replica'),
    failure: `min.insync.replicas=${demand.minInSyncReplicas} with ${down} down`,
  };
  const { setBy } = minimumOf(question, demand);
  return `the minimum for ${setBy.map((each) => reasons[each]).join(' and ')}`;
}
