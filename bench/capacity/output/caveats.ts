/** What a plan's first line does not say: the failure that it survives, and how certain its bottleneck is. */

import { concat, en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { percent } from '../../common/measure/quantities.ts';
import { cpuOverloadWith } from '../model/advice.ts';
import type { Question } from '../model/question.ts';
import { compressionWarnings } from '../model/warnings.ts';
import { count, limitText } from '../model/words.ts';
import { writeStopNote } from '../model/write-stop.ts';
import type { Answer } from '../result.ts';
import { lacksPartitions } from './partitions.ts';

/** A disk that was sized to fit has less headroom than this. */
const FITTED_HEADROOM = 1.1;

export function failureText({ tolerate }: Question): Bilingual {
  if (tolerate === 0) return en`all brokers up`.zh`所有 broker 正常`;
  const failed = tolerate === 'zone' ? en`one zone`.zh`一个可用区` : count(tolerate, 'broker');
  return en`${failed} down`.zh`挂掉${failed}`;
}

/** Returns null if a reader of the plan would assume nothing else. A provider's rating covers a zone and TLS. */
export function sizedForText({ question, plan, assumed }: Answer): Bilingual | null {
  const { hardware, zones, tolerate, tls } = question;
  if (hardware.rated !== undefined) return null;
  const isTlsAssumed = assumed.includes('tls');
  const overload = tls ? null : cpuOverloadWith({ ...question, tls: true }, plan);
  const [setting, cpu] = [isTlsAssumed ? '--tls' : 'TLS', overload && percent(overload.utilization)];
  const withTls =
    cpu === null
      ? en`else add --tls`.zh`否则加 --tls`
      : en`fails with ${setting}: cpu at ${cpu}`.zh`启用${setting}后会超限：CPU 达到${cpu}`;
  const parts = [
    zones > 1 &&
      tolerate !== 'zone' &&
      concat(failureText(question), en` (for a zone, add --tolerate zone)`.zh`（可用区容灾加 --tolerate zone）`),
    tls && isTlsAssumed && en`TLS as on MSK (else add --no-tls)`.zh`按 MSK 默认开启 TLS（否则加 --no-tls）`,
    !tls && ((isTlsAssumed && zones > 1) || overload !== null) && en`no TLS (${withTls})`.zh`不开 TLS（${withTls}）`,
  ];
  return parts.some(Boolean) ? joined(parts, ', ') : null;
}

/** Returns null unless the plan is for the loss of a zone. */
export function zoneLossText({ question, plan }: Answer): Bilingual | null {
  if (question.tolerate !== 'zone') return null;
  if (question.topics.some(({ replicas }) => replicas === 1))
    return en`not survived: a topic with one replica loses the partitions in that zone`
      .zh`扛不住：单副本主题会丢失该可用区的分区`;
  if (writeStopNote(question) !== null) return en`not survived: writes stop`.zh`扛不住：无法写入`;
  const failed = plan.constraints.filter(({ holds }) => !holds);
  const left = count(plan.survivors, 'broker');
  if (failed.length === 0)
    return en`survived: the peak fits on the remaining ${left}`.zh`扛得住：剩下的${left}能支撑峰值`;
  if (failed.some(({ name }) => name === 'availability'))
    return en`not survived: too few brokers remain`.zh`扛不住：剩下的 broker 太少`;
  const levels = failed.map(({ name, utilization }) =>
    concat(limitText(name), en` is at `.zh`达到`, percent(utilization)),
  );
  const verdict = failed.some(({ utilization }) => utilization > 1)
    ? en`not survived: `.zh`扛不住：`
    : en`survived, but beyond the limits: `.zh`扛得住，但会超过水位上限：`;
  const regardless =
    failed.every(({ name }) => name === 'disk-size' || name === 'partitions') &&
    en` even with all zones up. Throughput and CPU would hold`.zh`，没有故障时也是如此。吞吐和 CPU 够用`;
  return concat(verdict, joined(levels, ', '), regardless);
}

/** Whether the optimized disks reach their limit before the constraint that sets the number of brokers. */
export function hasFittedDisks({ plan: { headroom }, sizedBy, isVolumeFitted }: Answer): boolean {
  if (!isVolumeFitted || headroom === null || headroom.limitedBy === sizedBy) return false;
  return headroom.limitedBy.startsWith('disk') && headroom.factor < FITTED_HEADROOM;
}

/** Returns null if the constraint that sets the number of brokers is also the first to reach its limit. */
export function bottleneckText(answer: Answer): Bilingual | null {
  const { mode, plan, sizedBy } = answer;
  if (lacksPartitions(answer)) return null;
  const first = plan.headroom?.limitedBy ?? sizedBy;
  if (mode !== 'size' || first === sizedBy || sizedBy === 'availability' || hasFittedDisks(answer)) return null;
  const brokers = count(plan.brokers, 'broker');
  return en`As the load on ${brokers} grows, ${first} reaches its limit before ${sizedBy}.`
    .zh`负载增长时，${brokers}的${limitText(first)}会比${limitText(sizedBy)}先到上限。`;
}

/** Returns null unless most of the cost depends on an assumed compression ratio. */
export function storageWarning({ question, plan }: Answer): Bilingual | null {
  const share = (plan.cost.disks ?? 0) / (plan.cost.total ?? Infinity);
  const [warning] = share > 0.5 ? compressionWarnings(question, plan) : [];
  if (warning === undefined) return null;
  return en`Storage is ${percent(share)} of the cost. ${warning}`.zh`存储占费用的${percent(share)}。${warning}`;
}
