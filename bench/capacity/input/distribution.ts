/** Decides whether a plan is for the observed brokers, and so for the fullest of them, or assumes an even spread. */

import { maxBy } from '@mqlab/core/support/lists.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { percent } from '../../common/measure/quantities.ts';
import type { Distribution } from '../model/balance/fullest.ts';
import type { BrokerShares } from '../model/balance/shares.ts';
import type { Hardware } from '../model/question.ts';
import { disksOf } from './live-disks.ts';
import type { Load } from './load.ts';

const EVEN = en`The plan assumes an even spread over the brokers.`.zh`按各 broker 负载均匀估算。`;
const EVEN_DATA = en`The plan assumes an even spread of the data, because the metrics have no log sizes.`
  .zh`指标里没有日志大小，按数据分布均匀估算。`;
const SKEW_REPORTED = 1.2;

/**
 * @param brokers The given count, unless the optimizer chooses the machines.
 * @param isDiskReported Whether the size of the disks is the one that the brokers report.
 */
export function distributionOf(
  { cluster, shares }: Load,
  brokers: number | undefined,
  hardware: Hardware,
  isDiskReported: boolean,
): Distribution | null {
  if (shares !== undefined) return shares.length === brokers ? { shares } : null;
  if (cluster === undefined || cluster.brokers !== brokers) return null;
  const { placement, directories } = cluster;
  const given = isDiskReported ? null : hardware;
  return {
    ...placement,
    brokers: placement.brokers.map((each) => ({ ...each, disks: disksOf(each.id, directories, given) })),
  };
}

function skewText(shares: readonly BrokerShares[]): Bilingual | null {
  const parts = shares.flatMap(({ broker, ingress = 0, logBytes = 0 }) => [
    { broker, share: logBytes, of: en`data`.zh`数据量` },
    { broker, share: ingress, of: en`ingress`.zh`写入量` },
  ]);
  const { broker, share, of } = maxBy(parts, (each) => each.share);
  if (share * shares.length <= SKEW_REPORTED) return null;
  return en`Broker ${broker} has ${percent(share)} of the ${of}. Use --brokers ${shares.length} to judge the fullest broker.`
    .zh`broker ${broker}的${of}占${percent(share)}。用 --brokers ${shares.length}可按负载最高的 broker 评估。`;
}

export function distributionNotes({ cluster, shares }: Load, distribution: Distribution | null): Bilingual[] {
  if (shares === undefined) return cluster !== undefined && distribution === null ? [EVEN] : [];
  if (distribution === null) return [joined([EVEN, shares.length > 0 && skewText(shares)])];
  return shares.length > 1 && shares[0]!.logBytes === undefined ? [EVEN_DATA] : [];
}
