import { PushTelemetry } from '../../protocol/messages/72-push-telemetry.ts';
import { handlerOf, unadvertised } from '../dispatch/handler.ts';

/** PushTelemetry 0: validates the push and its interval, and discards the metrics (KIP-714). */
export const pushTelemetryHandler = unadvertised(
  handlerOf(PushTelemetry, (broker, request, call) => ({
    errorCode: broker.telemetry.push(request, broker.clientInformation.attributesOf(call)),
  })),
);
