import { errorResponse } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';

/** The error response for a forwarded request that timed out. The request may or may not have been applied. */
export function timeoutResponse(apiKey: number, request: unknown, apiVersion: number): object {
  return errorResponse(apiKey, request, apiVersion, ErrorCode.REQUEST_TIMED_OUT);
}
