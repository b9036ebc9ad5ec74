import type { ConfigDefinition } from '../config/config-definition.ts';
import { type BrokerSetting, checkTopicConfigs, TOPIC_CONFIGS } from '../log/log-config.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { CLIENT_METRICS_CONFIGS, checkClientMetricsConfigs } from './client-metrics-config.ts';
import { ACCEPTED, type Decision, type Outcome, refused } from './decision.ts';
import { minInSyncProblem, recordsToClearElr } from './eligible-leaders.ts';
import { checkGroupConfigs, GROUP_CONFIGS } from './group-config.ts';
import {
  BROKER_RESOURCE,
  CLIENT_METRICS_RESOURCE,
  type ClusterImage,
  GROUP_RESOURCE,
  type ResourceType,
  TOPIC_RESOURCE,
} from './image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';
import { topicNameProblem } from './topic-name.ts';

/**
 * Pure decisions about topic, broker and group configs. AlterConfigs replaces all configs of a resource, and
 * IncrementalAlterConfigs changes individual ones.
 */
export const CONFIG_OPERATION = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

interface ConfigChange {
  readonly name: string;
  /** A CONFIG_OPERATION value. Not yet validated. */
  readonly operation: number;
  readonly value: string | null;
}

export interface ResourceChange {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: readonly ConfigChange[];
}

/** The rules for dynamic broker configs. `broker/config` provides them. */
export interface BrokerConfigRules {
  definition(name: string): ConfigDefinition | undefined;
  /** Returns why the setting cannot be updated to this value, or null. `isForAll` means the cluster-wide default. */
  alterationProblem(name: string, value: string, isForAll: boolean): string | null;
  /** The effective value of a broker setting. */
  valueOf(name: string): string;
  /** The broker defaults that topics inherit. */
  readonly inheritedByTopics: BrokerSetting;
  /** Whether the text is a valid client match pattern. */
  isExpression(text: string): boolean;
}

export interface AlteredResource extends Outcome {
  readonly resourceType: number;
  readonly resourceName: string;
}

export function alterConfigs(
  image: ClusterImage,
  resources: readonly ResourceChange[],
  rules: BrokerConfigRules,
  mode: 'incremental' | 'replace',
): Decision<readonly AlteredResource[]> {
  const records: NewMetadataRecord[] = [];
  const keyOf = (resource: ResourceChange) => `${resource.resourceType}:${resource.resourceName}`;
  const counts = new Map<string, number>();
  for (const resource of resources) counts.set(keyOf(resource), (counts.get(keyOf(resource)) ?? 0) + 1);
  const response = resources.map((resource) => {
    const outcome =
      counts.get(keyOf(resource))! > 1
        ? refused(ErrorCode.INVALID_REQUEST, 'Duplicate resource.')
        : alterResource(image, resource, rules, mode, records);
    return { ...outcome, resourceType: resource.resourceType, resourceName: resource.resourceName };
  });
  return { records: [...records, ...recordsToClearElr(image, records)], response };
}

function alterResource(
  image: ClusterImage,
  resource: ResourceChange,
  rules: BrokerConfigRules,
  mode: 'incremental' | 'replace',
  records: NewMetadataRecord[],
): Outcome {
  const { resourceType, resourceName } = resource;
  if (!isResourceType(resourceType)) {
    return refused(ErrorCode.INVALID_REQUEST, `Unknown resource type ${resourceType}`);
  }
  const missing = missingResource(image, resourceType, resourceName);
  if (missing !== null) return missing;
  const before = image.configsOf(resourceType, resourceName);
  const after = changedConfigs(before, resource, mode, (name) => definitionOf(resourceType, name, rules));
  if (!(after instanceof Map)) return after as Outcome;
  if (resourceType === BROKER_RESOURCE) {
    for (const { name } of resource.changes) {
      const value = after.get(name);
      // As in Kafka, a read-only broker setting and an invalid value return the same error code.
      const problem = value === undefined ? null : rules.alterationProblem(name, value, resourceName === '');
      if (problem !== null) return refused(ErrorCode.INVALID_REQUEST, problem);
    }
    const problem = minInSyncProblem(image, resourceName, resource.changes, after);
    if (problem !== null) return problem;
  }
  if (resourceType === TOPIC_RESOURCE) {
    const problem = checkTopicConfigs(after, rules.inheritedByTopics);
    if (problem !== null) return refused(ErrorCode.INVALID_CONFIG, problem);
  }
  if (resourceType === GROUP_RESOURCE) {
    const problem = checkGroupConfigs(after, rules.valueOf);
    if (problem !== null) return refused(ErrorCode.INVALID_CONFIG, problem);
  }
  if (resourceType === CLIENT_METRICS_RESOURCE) {
    const problem = checkClientMetricsConfigs(after, rules.isExpression);
    if (problem !== null) {
      const errorCode = problem.kind === 'config' ? ErrorCode.INVALID_CONFIG : ErrorCode.INVALID_REQUEST;
      return refused(errorCode, problem.message);
    }
  }
  for (const [name, value] of after) {
    if (before.get(name) !== value) records.push({ kind: 'config', resourceType, resourceName, name, value });
  }
  for (const name of before.keys()) {
    if (!after.has(name)) records.push({ kind: 'config', resourceType, resourceName, name, value: null });
  }
  return ACCEPTED;
}

/** Returns the resource's configs after the change, or the error. */
export function changedConfigs(
  before: ReadonlyMap<string, string>,
  { resourceType, changes }: ResourceChange,
  mode: 'incremental' | 'replace',
  definitionOf: (name: string) => ConfigDefinition | undefined,
): ReadonlyMap<string, string> | Outcome {
  const names = changes.map((change) => change.name);
  if (new Set(names).size !== names.length) return refused(ErrorCode.INVALID_REQUEST, 'Duplicate config key.');
  const after = new Map(mode === 'replace' ? [] : before);
  for (const change of changes) {
    const definition = definitionOf(change.name);
    const isSet = change.operation === CONFIG_OPERATION.SET;
    if (resourceType === CLIENT_METRICS_RESOURCE && definition === undefined && isSet) {
      return refused(ErrorCode.INVALID_REQUEST, `Unknown client metrics configuration: ${change.name}`);
    }
    const problem = applyChange(after, change, definition, resourceType === BROKER_RESOURCE);
    if (problem !== null) return problem;
  }
  return after;
}

function isResourceType(type: number): type is ResourceType {
  return (
    type === TOPIC_RESOURCE || type === BROKER_RESOURCE || type === GROUP_RESOURCE || type === CLIENT_METRICS_RESOURCE
  );
}

function definitionOf(
  resourceType: ResourceType,
  name: string,
  rules: BrokerConfigRules,
): ConfigDefinition | undefined {
  switch (resourceType) {
    case TOPIC_RESOURCE:
      return TOPIC_CONFIGS.get(name);
    case BROKER_RESOURCE:
      return rules.definition(name);
    case GROUP_RESOURCE:
      return GROUP_CONFIGS.get(name);
    case CLIENT_METRICS_RESOURCE:
      return CLIENT_METRICS_CONFIGS.get(name);
  }
}

function missingResource(image: ClusterImage, resourceType: ResourceType, resourceName: string): Outcome | null {
  if (resourceType === TOPIC_RESOURCE) {
    if (resourceName === '') return refused(ErrorCode.INVALID_REQUEST, 'Default topic resources are not allowed.');
    const nameProblem = topicNameProblem(resourceName);
    if (nameProblem !== null) return refused(ErrorCode.INVALID_TOPIC_EXCEPTION, nameProblem);
    return image.topics.has(resourceName)
      ? null
      : refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${resourceName}' does not exist.`);
  }
  if (resourceType === GROUP_RESOURCE) {
    // A group may be configured before it exists.
    return resourceName === '' ? refused(ErrorCode.INVALID_REQUEST, 'Default group resources are not allowed.') : null;
  }
  if (resourceType === CLIENT_METRICS_RESOURCE) {
    return resourceName === '' ? refused(ErrorCode.INVALID_REQUEST, "Subscription name can't be empty") : null;
  }
  if (resourceName === '') return null; // The cluster-wide default.
  const id = Number(resourceName);
  return Number.isInteger(id) && image.brokers.has(id)
    ? null
    : refused(ErrorCode.INVALID_REQUEST, `'${resourceName}' is not a valid broker id.`);
}

/** Applies the change to `configs`, or returns the error. `mayBeUnknown` allows the unknown names of broker plugins. */
function applyChange(
  configs: Map<string, string>,
  change: ConfigChange,
  definition: ConfigDefinition | undefined,
  mayBeUnknown: boolean,
): Outcome | null {
  const { name, operation, value } = change;
  if (operation === CONFIG_OPERATION.DELETE) {
    configs.delete(name);
    return null;
  }
  if (definition === undefined && !(mayBeUnknown && operation === CONFIG_OPERATION.SET)) {
    return refused(ErrorCode.INVALID_CONFIG, `Unknown config name: ${name}`);
  }
  if (value === null) return refused(ErrorCode.INVALID_REQUEST, `Null value not supported for: ${name}`);
  if (operation === CONFIG_OPERATION.SET) {
    configs.set(name, value);
    return null;
  }
  if (operation !== CONFIG_OPERATION.APPEND && operation !== CONFIG_OPERATION.SUBTRACT) {
    return refused(ErrorCode.INVALID_REQUEST, `Unknown config operation ${operation}.`);
  }
  if (definition?.type !== 'list' || CLIENT_METRICS_CONFIGS.has(name)) {
    return refused(ErrorCode.INVALID_CONFIG, `Can't APPEND to or SUBTRACT from ${name}: it is not a list.`);
  }
  const current = listOf(configs.get(name) ?? definition.defaultValue ?? '');
  const given = listOf(value);
  const next =
    operation === CONFIG_OPERATION.APPEND
      ? [...current, ...given.filter((each) => !current.includes(each))]
      : current.filter((each) => !given.includes(each));
  configs.set(name, next.join(','));
  return null;
}

function listOf(text: string): string[] {
  return text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
}
