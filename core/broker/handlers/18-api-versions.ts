import { ErrorCode } from '../../protocol/errors.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';
import { finalizedLevels, SUPPORTED_FEATURES } from '../features.ts';
import type { NodeServices } from '../services.ts';

type AnyApi = NodeServices['apis'][number];

/**
 * ApiVersions 0–4: returns the supported APIs and features. The dispatcher handles unknown versions. v3+ carries the
 * client's software name and version, which are validated (KIP-511).
 */
const SOFTWARE_PATTERN = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;

export const apiVersionsHandler = nodeHandlerOf(ApiVersions, (node, request, call) => {
  const isNamed =
    SOFTWARE_PATTERN.test(request.clientSoftwareName) && SOFTWARE_PATTERN.test(request.clientSoftwareVersion);
  if (call.apiVersion >= 3 && isNamed) {
    node.clientInformation.told(call, request.clientSoftwareName, request.clientSoftwareVersion);
  }
  if (call.apiVersion >= 3 && !isNamed) return { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] };
  return {
    errorCode: ErrorCode.NONE,
    apiKeys: rangesOf(node.apis),
    // v3 clients cannot parse a range that starts at 0 (KAFKA-17011).
    supportedFeatures: SUPPORTED_FEATURES.filter(({ minVersion }) => call.apiVersion > 3 || minVersion > 0),
    // Increases with every change. Clients keep the features with the highest epoch.
    finalizedFeaturesEpoch: Math.max(0, node.quorum.lastAppliedOffset - 1),
    finalizedFeatures: [...finalizedLevels(node.image.features, node.quorum.isDynamic)].map(([name, level]) => ({
      name,
      maxVersionLevel: level,
      minVersionLevel: level,
    })),
  };
});

interface ApiRange {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** Cached, because every connection requests it and it is constant for a role. */
const ranges = new WeakMap<readonly AnyApi[], readonly ApiRange[]>();

function rangesOf(apis: readonly AnyApi[]): readonly ApiRange[] {
  let known = ranges.get(apis);
  if (known === undefined) {
    known = apis.map(({ key, advertisedVersionMin, request }) => ({
      apiKey: key,
      minVersion: advertisedVersionMin,
      maxVersion: request.versionMax,
    }));
    ranges.set(apis, known);
  }
  return known;
}
