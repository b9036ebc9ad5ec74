/** Checks that the series that the planner adds up belong to one cluster. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { en } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { clustersBy, isClusterLabel, isReplicaLabel, selectedLabels } from '../../../common/prometheus/labels.ts';
import type { Labels } from '../../../common/prometheus/query.ts';
import type { Reader } from '../../../common/prometheus/reader.ts';

/** These too differ among the brokers of one cluster. */
const BROKER_LABEL = /broker|zone|rack|version|revision|pool|(^|_)az$|^(kafka_|server_)?id$/i;
/** Two series count as simultaneous above this average number. A renamed job overlaps with its old name briefly. */
const SIMULTANEOUS = 1.05;

interface Origin {
  /** The selector of the series, which have a `topic` label. */
  readonly series: string;
  readonly targets: readonly Labels[];
  /** Whether each target is a broker with a part of the load. Otherwise each is an exporter of a whole cluster. */
  readonly isPerBroker: boolean;
  readonly windowSeconds: number;
}

/** Whether the label's values report different traffic at the same time, so that they are not copies. */
async function disagree(reader: Reader, origin: Origin, label: string, values: number): Promise<boolean> {
  const { series, targets, isPerBroker, windowSeconds } = origin;
  if (!isPerBroker) {
    const over = (aggregate: string): string => `(${aggregate}_over_time(${series}[${windowSeconds}s]) and ${series})`;
    const [lowest, highest] = [
      `min by (topic, partition, ${label}) ${over('min')}`,
      `max by (topic, partition, ${label}) ${over('max')}`,
    ];
    const apart = `max by (topic, partition) (${lowest}) > min by (topic, partition) (${highest})`;
    return (await reader.number(`count(${apart})`)) !== undefined;
  }
  // A value for each of three or more brokers is more likely to be a broker's name than a cluster's.
  if (values > 2 && values === targets.length) return false;
  const counts = reader.steps(`count(count by (${label}) (${series}))`, windowSeconds);
  return ((await reader.number(`avg_over_time(${counts})`)) ?? 0) > SIMULTANEOUS;
}

/**
 * A selector that names a label accepts its values, because one cluster can span several regions or jobs.
 *
 * @returns A warning if a label may separate clusters.
 * @throws UsageError if a label does.
 */
export async function checkOneCluster(reader: Reader, origin: Origin, selector: string): Promise<Bilingual[]> {
  const { series, targets, isPerBroker } = origin;
  const warnings: Bilingual[] = [];
  const isCommon = (label: string): boolean => isReplicaLabel(label) || BROKER_LABEL.test(label);
  const labels = [...new Set(targets.flatMap(Object.keys))].sort((a, b) => Number(isCommon(a)) - Number(isCommon(b)));
  for (const label of labels) {
    const values = [...new Set(targets.map((each) => each[label] ?? ''))].sort((a, b) => (a && (!b || a < b) ? -1 : 1));
    if (values.length < 2 || (isPerBroker && isCommon(label) && !isClusterLabel(label))) continue;
    const found = await reader.query(`count by (${label}, topic) (last_over_time(${series}[${reader.period}]))`);
    const topicsOf = (value: string): Set<string> =>
      new Set(found.flatMap(({ labels }) => ((labels[label] ?? '') === value ? labels.topic! : [])));
    const clusters = clustersBy(label, values.map(topicsOf));
    const quoted = values.map((each) => JSON.stringify(each));
    const choice = visibleName(shellQuoted(`${label}=${quoted[0]}`));
    const isNamed = isClusterLabel(label) && values.filter(Boolean).length > 1;
    if (
      !selectedLabels(selector).has(label) &&
      (isNamed || clusters === 'several' || (await disagree(reader, origin, label, values.length)))
    )
      throw new UsageError(
        `--prometheus: the metrics are of several clusters: ${visibleName(`${label} is ${quoted.slice(0, 20).join(', ')}`)}. ` +
          `Choose one, as in --selector ${choice}. If they are one cluster, use ${visibleName(shellQuoted(`${label}=~".*"`))}`,
      );
    if (clusters !== 'one')
      warnings.push(
        en`The metrics mix ${values.length} sources. If they are different clusters, choose one: --selector ${choice}.`
          .zh`指标有${values.length}个来源。如果是不同的集群，请选一个：--selector ${choice}。`,
      );
  }
  return warnings.slice(0, 1);
}
