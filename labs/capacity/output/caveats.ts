/** What a plan's first line does not say: the failure that it survives, and how certain its bottleneck is. */

import { cpuOverloadWith } from '@mqlab/bench/capacity/model/advice.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import { compressionWarnings, writeStopWarning } from '@mqlab/bench/capacity/model/warnings.ts';
import type { Answer } from '../result.ts';
import { counted, percent } from '../text.ts';
import { lacksPartitions } from './partitions.ts';

/** A disk that was sized to fit has less headroom than this. */
const FITTED_HEADROOM = 1.1;

export function failureText({ tolerate }: Question): string {
  return tolerate === 0 ? 'all brokers up' : `${tolerate === 'zone' ? 'one zone' : counted(tolerate, 'broker')} down`;
}

/** Returns null if a reader of the plan would assume nothing else. A provider's rating covers a zone and TLS. */
export function sizedForText({ question, plan, assumed }: Answer): string | null {
  const { hardware, zones, tolerate, tls } = question;
  if (hardware.rated !== undefined) return null;
  const isTlsAssumed = assumed.includes('tls');
  const overload = tls ? null : cpuOverloadWith({ ...question, tls: true }, plan);
  const withTls =
    overload === null
      ? 'else add --tls'
      : `fails with ${isTlsAssumed ? '--tls' : 'TLS'}: cpu at ${percent(overload.utilization)}`;
  const parts = [
    zones > 1 && tolerate !== 'zone' && `${failureText(question)} (for a zone, add --tolerate zone)`,
    tls && isTlsAssumed && 'TLS as on MSK (else add --no-tls)',
    !tls && ((isTlsAssumed && zones > 1) || overload !== null) && `no TLS (${withTls})`,
  ];
  return parts.filter(Boolean).join(', ') || null;
}

/** Returns null unless the plan is for the loss of a zone. */
export function zoneLossText({ question, plan }: Answer): string | null {
  if (question.tolerate !== 'zone') return null;
  if (question.topics.some(({ replicas }) => replicas === 1))
    return 'not survived: a topic with one replica loses the partitions in that zone';
  if (writeStopWarning(question) !== null) return 'not survived: writes stop';
  const failed = plan.constraints.filter(({ holds }) => !holds);
  if (failed.length === 0) return `survived: the peak fits on the remaining ${counted(plan.survivors, 'broker')}`;
  if (failed.some(({ name }) => name === 'availability')) return 'not survived: too few brokers remain';
  const levels = failed.map(({ name, utilization }) => `${name} is at ${percent(utilization)}`).join(', ');
  const verdict = failed.some(({ utilization }) => utilization > 1)
    ? 'not survived'
    : 'survived, but beyond the limits';
  const isRegardless = failed.every(({ name }) => name === 'disk-size' || name === 'partitions');
  return `${verdict}: ${levels}${isRegardless ? ' even with all zones up. Throughput and CPU would hold' : ''}`;
}

/** Whether the optimized disks reach their limit before the constraint that sets the number of brokers. */
export function hasFittedDisks({ plan: { headroom }, sizedBy, isVolumeFitted }: Answer): boolean {
  if (!isVolumeFitted || headroom === null || headroom.limitedBy === sizedBy) return false;
  return headroom.limitedBy.startsWith('disk') && headroom.factor < FITTED_HEADROOM;
}

/** Returns null if the constraint that sets the number of brokers is also the first to reach its limit. */
export function bottleneckText(answer: Answer): string | null {
  const { mode, plan, sizedBy } = answer;
  if (lacksPartitions(answer)) return null;
  const first = plan.headroom?.limitedBy ?? sizedBy;
  if (mode !== 'size' || first === sizedBy || sizedBy === 'availability' || hasFittedDisks(answer)) return null;
  return `As the load on ${counted(plan.brokers, 'broker')} grows, ${first} reaches its limit before ${sizedBy}.`;
}

/** Returns null unless most of the cost depends on an assumed compression ratio. */
export function storageWarning({ question, plan }: Answer): string | null {
  const share = (plan.cost.disks ?? 0) / (plan.cost.total ?? Infinity);
  const [warning] = share > 0.5 ? compressionWarnings(question, plan) : [];
  return warning === undefined ? null : `Storage is ${percent(share)} of the cost. ${warning}`;
}
