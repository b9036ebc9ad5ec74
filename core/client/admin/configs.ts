import { DescribeConfigs } from '../../protocol/messages/32-describe-configs.ts';
import { IncrementalAlterConfigs } from '../../protocol/messages/44-incremental-alter-configs.ts';
import { ListConfigResources } from '../../protocol/messages/74-list-config-resources.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import { groupBy } from '../../support/lists.ts';
import type { AdminCalls, CallOptions } from './admin-calls.ts';
import { asPart, type ItemResults } from './parts.ts';

/** Describes and incrementally alters the settings of topics, brokers, groups, client metrics and loggers (KIP-339). */
const RESOURCE_TYPES = {
  topic: 2,
  broker: 4,
  'broker-logger': 8,
  'client-metrics': 16,
  group: 32,
} as const;

export type ResourceType = keyof typeof RESOURCE_TYPES;

export interface ConfigResource {
  readonly type: ResourceType;
  /** For brokers: the broker ID, or an empty string for the cluster-wide default. */
  readonly name: string;
}

export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly isSensitive: boolean;
  /** Kafka's config source: 1 topic, 2 broker, 3 all brokers, 4 static, 5 default, 6 logger, 7 client metrics, 8 group. */
  readonly source: number;
}

const OPERATIONS = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

export interface ConfigChange {
  readonly name: string;
  readonly operation: keyof typeof OPERATIONS;
  /** Omit it for `delete`. */
  readonly value?: string;
}

export interface ConfigChanges extends ConfigResource {
  readonly changes: readonly ConfigChange[];
}

/** Results are keyed by `type:name`. */
export async function describeConfigs(
  calls: AdminCalls,
  resources: readonly ConfigResource[],
): Promise<ReadonlyMap<string, readonly ConfigEntry[]>> {
  const described = new Map<string, readonly ConfigEntry[]>();
  for (const resource of resources) {
    const body = {
      resources: [
        { resourceType: RESOURCE_TYPES[resource.type], resourceName: resource.name, configurationKeys: null },
      ],
    };
    await calls.retrying('describe configs', async () => {
      const owner = ownerOf(resource);
      const response = await (owner === null
        ? calls.atAny(DescribeConfigs, body)
        : calls.atBroker(owner, DescribeConfigs, body));
      for (const result of response.results) {
        calls.check(result.errorCode, `${resource.type} ${resource.name}`, result.errorMessage);
        described.set(`${resource.type}:${resource.name}`, result.configs.map(entryOf));
      }
    });
  }
  return described;
}

export interface ConfigsOptions extends CallOptions {
  /** The settings to describe. Default: all. */
  readonly names?: readonly string[];
}

/** Sends one request per broker. Results are keyed by `type:name`. */
export function describeConfigsEach(
  calls: AdminCalls,
  resources: readonly ConfigResource[],
  options: ConfigsOptions,
): Promise<ItemResults<readonly ConfigEntry[]>> {
  const byKey = new Map(resources.map((resource) => [`${resource.type}:${resource.name}`, resource]));
  return calls.each<readonly ConfigEntry[]>(byKey.keys(), options, async (left, settle) => {
    const byOwner = groupBy(left, (key) => ownerOf(byKey.get(key)!));
    const ask = async (owner: number | null, own: readonly string[]): Promise<void> => {
      const configurationKeys = options.names ?? null;
      const asked = own.map((key) => {
        const { type, name } = byKey.get(key)!;
        return { resourceType: RESOURCE_TYPES[type], resourceName: name, configurationKeys };
      });
      const answer =
        owner === null
          ? calls.atAny(DescribeConfigs, { resources: asked })
          : calls.atBroker(owner, DescribeConfigs, { resources: asked });
      const response = await answer.catch(asPart);
      if (response instanceof Error) {
        for (const key of own) settle(key, response);
        return;
      }
      for (const result of response.results) {
        const type = typeNames.get(result.resourceType);
        const refusal = calls.refusal(result.errorCode, `${type} ${result.resourceName}`, result.errorMessage);
        settle(`${type}:${result.resourceName}`, refusal ?? result.configs.map(entryOf));
      }
    };
    await Promise.all([...byOwner].map(([owner, own]) => ask(owner, own)));
  });
}

const typeNames = new Map(Object.entries(RESOURCE_TYPES).map(([name, code]) => [code as number, name]));

type AnsweredConfig = ResponseOf<typeof DescribeConfigs>['results'][number]['configs'][number];

function entryOf({ name, value, readOnly, isSensitive, configSource }: AnsweredConfig): ConfigEntry {
  return { name, value, readOnly, isSensitive, source: configSource };
}

/** The changes of each resource are atomic. */
export async function alterConfigs(
  calls: AdminCalls,
  resources: readonly ConfigChanges[],
  validateOnly: boolean,
): Promise<void> {
  for (const resource of resources) {
    const configs = resource.changes.map(({ name, operation, value }) => ({
      name,
      configOperation: OPERATIONS[operation],
      value: value ?? null,
    }));
    const body = {
      resources: [{ resourceType: RESOURCE_TYPES[resource.type], resourceName: resource.name, configs }],
      validateOnly,
    };
    await calls.retrying('alter configs', async () => {
      const owner = ownerOf(resource);
      const response = await (owner === null
        ? calls.atController(IncrementalAlterConfigs, body)
        : calls.atBroker(owner, IncrementalAlterConfigs, body));
      for (const each of response.responses)
        calls.check(each.errorCode, `${resource.type} ${resource.name}`, each.errorMessage);
    });
  }
}

export function listConfigResources(calls: AdminCalls, type: ResourceType): Promise<readonly string[]> {
  return calls.retrying('list config resources', async () => {
    // Version 0 lists only client metrics subscriptions.
    const versionMin = type === 'client-metrics' ? 0 : 1;
    const body = { resourceTypes: [RESOURCE_TYPES[type]] };
    const response = await calls.at(calls.connections.any(), ListConfigResources, body, { versionMin });
    calls.check(response.errorCode, `resources of type ${type}`);
    return response.configResources
      .filter(({ resourceType }) => resourceType === RESOURCE_TYPES[type])
      .map(({ resourceName }) => resourceName)
      .sort();
  });
}

/** Returns the broker that must handle this resource, or null if any broker can. */
function ownerOf({ type, name }: ConfigResource): number | null {
  return (type === 'broker' || type === 'broker-logger') && name !== '' ? Number(name) : null;
}
