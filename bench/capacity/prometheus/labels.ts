/** What the labels of a series say about its cluster. The planner and the forecast never add two clusters up. */

const CLUSTER_LABEL = /cluster(?!.*version)|^(env|environment|region|namespace|dc|data ?center|site)$/i;
const REPLICA_LABEL = /instance|pod|node|host|replica|container|shard|(^|[_ ])(ip|uid)$/i;

export const isClusterLabel = (label: string): boolean => CLUSTER_LABEL.test(label);

/** Whether it usually tells the replicas of an exporter apart, or the nodes of one cluster. */
export const isReplicaLabel = (label: string): boolean => REPLICA_LABEL.test(label);

/** A selector that names a label has chosen its values. */
export const selectedLabels = (selector: string): ReadonlySet<string> => new Set(selector.match(/[\w.]+(?=\s*[=!])/g));
