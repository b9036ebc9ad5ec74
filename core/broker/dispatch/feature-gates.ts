import { errorResponseWith } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import type { BrokerServices } from '../services.ts';
import type { GatingFeature, Handler } from './handler.ts';

/**
 * Gates APIs on a feature. While its finalized level is 0 they return UNSUPPORTED_VERSION, as in Kafka. ApiVersions
 * still lists them, along with the level.
 *
 * Removing `consumer` from group.coordinator.rebalance.protocols also disables the consumer group APIs. As in Kafka
 * 4.3, that hides neither the APIs nor the feature. The values `share` and `streams` have no effect.
 */
const CONSUMER_PROTOCOL = 'consumer';
const REFUSED = { errorCode: ErrorCode.UNSUPPORTED_VERSION };

function isOpen(feature: GatingFeature, { image, config }: BrokerServices): boolean {
  if ((image.features.get(feature) ?? 0) === 0) return false;
  return (
    feature !== 'group.version' || config.list('group.coordinator.rebalance.protocols').includes(CONSUMER_PROTOCOL)
  );
}

/** Wraps a handler so that it works only while the feature is enabled. */
export function gatedByFeature(handler: Handler): Handler {
  const { api, feature } = handler;
  if (feature === undefined) return handler;
  return {
    ...handler,
    handle: (broker, request, call) =>
      isOpen(feature, broker)
        ? handler.handle(broker, request, call)
        : errorResponseWith(api.key, request, call.apiVersion, REFUSED),
  };
}
