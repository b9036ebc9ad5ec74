import { CLIENT_METRICS_CONFIGS } from '../../controller/client-metrics-config.ts';
import { BROKER_RESOURCE, CLIENT_METRICS_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE } from '../../controller/image.ts';
import { topicNameProblem } from '../../controller/topic-name.ts';
import { TOPIC_CONFIGS } from '../../log/log-config.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeConfigs } from '../../protocol/messages/32-describe-configs.ts';
import {
  brokerConfigEntries,
  type ConfigEntry,
  clientMetricsConfigEntry,
  defaultBrokerConfigEntries,
  topicConfigEntry,
} from '../config/entries.ts';
import { groupConfigEntries } from '../config/group-config-entries.ts';
import { BROKER_LOGGER_RESOURCE } from '../config/logger-decisions.ts';
import { handlerOf } from '../dispatch/handler.ts';
import type { BrokerServices } from '../services.ts';

/**
 * DescribeConfigs 1–4. Null keys request every setting, including defaults. The broker name '' means the cluster-wide
 * defaults.
 */
export const describeConfigsHandler = handlerOf(DescribeConfigs, (broker, request) => ({
  results: request.resources.map(({ resourceType, resourceName, configurationKeys }) => {
    const found = entriesOf(broker, resourceType, resourceName);
    if (!Array.isArray(found)) {
      const { errorCode, errorMessage } = found as Problem;
      return { errorCode, errorMessage, resourceType, resourceName, configs: [] };
    }
    const wanted = configurationKeys === null || configurationKeys.length === 0 ? null : new Set(configurationKeys);
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: '',
      resourceType,
      resourceName,
      configs: (found as ConfigEntry[])
        .filter((entry) => wanted === null || wanted.has(entry.name))
        .map((entry) => ({
          ...entry,
          synonyms: request.includeSynonyms ? entry.synonyms : [],
          documentation: request.includeDocumentation ? entry.documentation : null,
        })),
    };
  }),
}));

interface Problem {
  readonly errorCode: number;
  readonly errorMessage: string;
}

function entriesOf(broker: BrokerServices, resourceType: number, resourceName: string): ConfigEntry[] | Problem {
  switch (resourceType) {
    case TOPIC_RESOURCE: {
      const nameProblem = topicNameProblem(resourceName);
      if (nameProblem !== null) return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: nameProblem };
      if (!broker.image.topics.has(resourceName)) {
        return {
          errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          errorMessage: `The topic '${resourceName}' does not exist.`,
        };
      }
      const own = broker.image.configsOf(TOPIC_RESOURCE, resourceName);
      return [...TOPIC_CONFIGS.values()].map((definition) => topicConfigEntry(broker.settings, definition, own));
    }
    case BROKER_RESOURCE: {
      if (resourceName === '') return defaultBrokerConfigEntries(broker.settings);
      return brokerIdProblem(broker, resourceName, ' or empty string,') ?? brokerConfigEntries(broker.settings);
    }
    case BROKER_LOGGER_RESOURCE: {
      if (resourceName === '') {
        return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Broker id must not be empty' };
      }
      // mqlab has no log levels.
      return brokerIdProblem(broker, resourceName, '') ?? [];
    }
    case CLIENT_METRICS_RESOURCE: {
      if (resourceName === '') {
        return {
          errorCode: ErrorCode.INVALID_REQUEST,
          errorMessage: 'Client metrics subscription name must not be empty',
        };
      }
      const own = broker.image.configsOf(CLIENT_METRICS_RESOURCE, resourceName);
      return [...CLIENT_METRICS_CONFIGS.values()].map((definition) => clientMetricsConfigEntry(definition, own));
    }
    case GROUP_RESOURCE:
      return resourceName === ''
        ? { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Group name must not be empty' }
        : groupConfigEntries(broker.settings, broker.image, resourceName);
    default:
      return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: `Unsupported resource type ${resourceType}.` };
  }
}

function brokerIdProblem({ nodeId }: BrokerServices, resourceName: string, or: string): Problem | null {
  if (resourceName === String(nodeId)) return null;
  const errorMessage = /^[+-]?\d+$/.test(resourceName)
    ? `Unexpected broker id, expected ${nodeId}${or} but received ${resourceName}`
    : `Broker id must be an integer, but it is: ${resourceName}`;
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
