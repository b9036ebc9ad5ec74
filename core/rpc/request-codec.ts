import type { Part } from '../ports/network.ts';
import { readInt32, writeInt32 } from '../protocol/big-endian.ts';
import { ErrorCode } from '../protocol/errors.ts';
import {
  readResponseHeader,
  requestHeaderVersion,
  responseHeaderVersion,
  writeRequestHeader,
  writeResponseHeader,
} from '../protocol/header.ts';
import { ApiVersions } from '../protocol/messages/18-api-versions.ts';
import { Reader } from '../protocol/reader.ts';
import type { Api, Fields, RequestInput, ResponseInput, ResponseOf } from '../protocol/schema.ts';
import { WireError } from '../protocol/wire-error.ts';
import { Writer } from '../protocol/writer.ts';

/**
 * Encodes and decodes whole frames for clients and servers: i32 size, header (protocol/header.ts), body.
 *
 * Invariant: record data, in buffers or file slices, becomes a part of the frame without being copied.
 */
const SIZE_BYTES = 4;

/** The API key, version and correlation ID, which every request has. */
export const REQUEST_BYTES_MIN = 8;
export const RESPONSE_BYTES_MIN = 4;

// biome-ignore lint/suspicious/noExplicitAny: an api whatever its messages
export type AnyApi = Api<any, any>;

/** Returns the frame as parts that the caller owns. */
export function encodeRequest<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  apiVersion: number,
  correlationId: number,
  clientId: string | null,
  body: RequestInput<Api<Req, Res>>,
): Part[] {
  const writer = new Writer();
  writer.int32(0); // the size, filled in below
  const version = requestHeaderVersion(api as AnyApi, apiVersion);
  writeRequestHeader(writer, version, { apiKey: api.key, apiVersion, correlationId, clientId });
  api.request.write(writer, apiVersion, body);
  return sealed(writer);
}

/** Returns the frame as parts that the caller owns. */
export function encodeResponse<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  apiVersion: number,
  correlationId: number,
  body: ResponseInput<Api<Req, Res>>,
): Part[] {
  const writer = new Writer();
  writer.int32(0);
  writeResponseHeader(writer, responseHeaderVersion(api as AnyApi, apiVersion), correlationId);
  api.response.write(writer, apiVersion, body);
  return sealed(writer);
}

/** The v0 response that tells a client which ApiVersions versions to retry with (KIP-511). */
export function unsupportedApiVersions(correlationId: number): Part[] {
  const { key, request } = ApiVersions;
  return encodeResponse(ApiVersions, 0, correlationId, {
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: key, minVersion: request.versionMin, maxVersion: request.versionMax }],
  });
}

/** Fills in the size field, which is at the start of the first part. */
function sealed(writer: Writer): Part[] {
  const bytes = writer.length - SIZE_BYTES;
  const parts = writer.parts() as Part[];
  writeInt32(parts[0] as Buffer, bytes, 0);
  return parts;
}

export function readCorrelationId(frame: Buffer): number {
  return readInt32(frame, 0);
}

/** Decodes a response frame without its size field. Throws WireError, also for trailing bytes. */
export function decodeResponse<Req extends Fields, Res extends Fields>(
  api: Api<Req, Res>,
  apiVersion: number,
  frame: Buffer,
): ResponseOf<Api<Req, Res>> {
  const reader = new Reader(frame);
  readResponseHeader(reader, responseHeaderVersion(api as AnyApi, apiVersion));
  const body = api.response.read(reader, apiVersion);
  if (reader.remaining > 0) throw new WireError(`${reader.remaining} trailing bytes after ${api.name} v${apiVersion}`);
  return body as ResponseOf<Api<Req, Res>>;
}
