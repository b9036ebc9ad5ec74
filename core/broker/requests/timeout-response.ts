import { errorResponseWith } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';

const errorMessage = 'No active controller responded in time. A majority of the voters must be online.';

/** The error response for a forwarded request that timed out. The request may or may not have been applied. */
export function timeoutResponse(apiKey: number, request: unknown, apiVersion: number): object {
  return errorResponseWith(apiKey, request, apiVersion, { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage });
}
