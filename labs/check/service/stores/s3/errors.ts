/**
 * S3's transient errors. For CompleteMultipartUpload and CopyObject, S3 sends the status 200 before it does the work, so
 * an error comes in the body. See "CompleteMultipartUpload" and "Error responses" in the Amazon S3 API Reference.
 */
import { namedError } from '../../phrases/faults.en.ts';
import { type ApiError, httpResponse } from '../../protocols/http-api.ts';
import type { HttpResponse } from '../../protocols/protocol.ts';

const REQUEST_ID = '0000000000000000';

export const SLOW_DOWN: ApiError = {
  ...namedError('slow-down', '503 SlowDown'),
  response: () => errorResponse(503, 'SlowDown', 'Please reduce your request rate.'),
};

export const ERROR_IN_200: ApiError = {
  ...namedError('internal-error', '200 InternalError'),
  response: () => errorResponse(200, 'InternalError', 'We encountered an internal error. Please try again.'),
};

export const NO_BUCKET: ApiError = {
  ...namedError('no-bucket', '404 NoSuchBucket'),
  isMissing: true,
  response: () => errorResponse(404, 'NoSuchBucket', 'The specified bucket does not exist'),
};

function errorResponse(status: number, code: string, message: string): HttpResponse {
  const fields = `<Code>${code}</Code><Message>${message}</Message><RequestId>${REQUEST_ID}</RequestId>`;
  const headers = { 'content-type': 'application/xml', 'x-amz-request-id': REQUEST_ID };
  return httpResponse(status, `<?xml version="1.0" encoding="UTF-8"?>\n<Error>${fields}</Error>`, headers);
}
