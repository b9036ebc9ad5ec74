/** What the labels of a series say about its cluster. The planner and the forecast never add two clusters up. */

const CLUSTER_LABEL = /cluster(?!.*version)|^(env|environment|region|namespace|dc|data ?center|site)$/i;
const REPLICA_LABEL = /instance|pod|node|host|replica|container|shard|(^|[_ ])(ip|uid)$/i;

export const isClusterLabel = (label: string): boolean => CLUSTER_LABEL.test(label);

/** Whether it usually tells the replicas of an exporter apart, or the nodes of one cluster. */
export const isReplicaLabel = (label: string): boolean => REPLICA_LABEL.test(label);

/** A selector that names a label has chosen its values. */
export const selectedLabels = (selector: string): ReadonlySet<string> => new Set(selector.match(/[\w.]+(?=\s*[=!])/g));

/**
 * Whether the values of a label of unknown meaning are separate clusters. Copies of one cluster's series have the same
 * topics, unless a topic was added or removed.
 *
 * @param topics The topics of each of the label's values.
 */
export function clustersBy(label: string, topics: readonly ReadonlySet<string | null>[]): 'one' | 'unsure' | 'several' {
  const [most, ...others] = topics.toSorted((a, b) => b.size - a.size);
  const isApart = others.some((each) => [...each].some((topic) => !most!.has(topic)));
  if (isReplicaLabel(label)) return isApart ? 'unsure' : 'one';
  return isApart ? 'several' : 'unsure';
}
