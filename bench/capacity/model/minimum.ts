/** The smallest cluster that the zones, the replicas and the tolerated failure allow, whatever the load. */
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import type { Demand } from './demand.ts';
import type { Question } from './question.ts';
import { count } from './words.ts';
import { replicasForWrites } from './write-stop.ts';

interface Minimum {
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
export function minimumReason(question: Question, demand: Demand): Bilingual {
  const { zones, tolerate } = question;
  const down = tolerate === 'zone' ? en`one zone`.zh`一个可用区` : count(tolerate, 'broker');
  const minIsr = `min.insync.replicas=${demand.minInSyncReplicas}`;
  const reasons = {
    zones: count(zones, 'zone'),
    replicas: count(demand.replicas, 'replica'),
    failure: en`${minIsr} with ${down} down`.zh`${down}故障时满足${minIsr}`,
  };
  const all = minimumOf(question, demand).setBy.map((each) => reasons[each]);
  return en`the minimum for ${joined(all, ' and ')}`.zh`${joined(all, ' and ')}所需的最少台数`;
}

export const minimumText = (question: Question, demand: Demand): string => minimumReason(question, demand).en;
