import type { Reader } from './reader.ts';
import type { Api } from './schema.ts';
import { WireError } from './wire-error.ts';
import type { Writer } from './writer.ts';

/**
 * Request and response headers, which follow the frame's i32 size (KIP-482, KIP-511).
 *
 *     request   apiKey i16 | apiVersion i16 | correlationId i32 | clientId i16 string, −1 null | v2: tagged fields
 *     response  correlationId i32 | v1: tagged fields
 *
 * Flexible API versions use request header v2 and response header v1. Others use v1 and v0. ApiVersions always uses
 * response header v0, because the client may not know yet what the broker supports. The client id keeps its i16 length
 * in v2, so that an older broker can parse any ApiVersions request.
 */
const API_VERSIONS_KEY = 18;

export interface RequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

export type RequestHeaderVersion = 1 | 2;
type ResponseHeaderVersion = 0 | 1;

export function requestHeaderVersion(api: Api, apiVersion: number): RequestHeaderVersion {
  return api.request.isFlexible(apiVersion) ? 2 : 1;
}

export function responseHeaderVersion(api: Api, apiVersion: number): ResponseHeaderVersion {
  return api.key !== API_VERSIONS_KEY && api.response.isFlexible(apiVersion) ? 1 : 0;
}

/** Reads the API key, version and correlation id, which every header version has. */
export function readRequestHeaderStart(reader: Reader): Omit<RequestHeader, 'clientId'> {
  return { apiKey: reader.int16(), apiVersion: reader.int16(), correlationId: reader.int32() };
}

/**
 * Reads a request header. `versionOf` returns the header version for an API key and version, or undefined if they are
 * unsupported. In that case the rest is left unread and the client id is null. Throws WireError.
 */
export function readRequestHeader(
  reader: Reader,
  versionOf: (apiKey: number, apiVersion: number) => RequestHeaderVersion | undefined,
): RequestHeader {
  const { apiKey, apiVersion, correlationId } = readRequestHeaderStart(reader);
  const version = versionOf(apiKey, apiVersion);
  const clientId = version === undefined ? null : reader.nullableString();
  if (version === 2) skipTags(reader);
  return { apiKey, apiVersion, correlationId, clientId };
}

export function writeRequestHeader(writer: Writer, version: RequestHeaderVersion, header: RequestHeader): void {
  writer.int16(header.apiKey);
  writer.int16(header.apiVersion);
  writer.int32(header.correlationId);
  writer.nullableString(header.clientId);
  if (version === 2) writer.unsignedVarint(0);
}

/** The correlation id. Throws WireError. */
export function readResponseHeader(reader: Reader, version: ResponseHeaderVersion): number {
  const correlationId = reader.int32();
  if (version === 1) skipTags(reader);
  return correlationId;
}

export function writeResponseHeader(writer: Writer, version: ResponseHeaderVersion, correlationId: number): void {
  writer.int32(correlationId);
  if (version === 1) writer.unsignedVarint(0);
}

function skipTags(reader: Reader): void {
  const count = reader.unsignedVarint();
  let previous = -1;
  for (let i = 0; i < count; i++) {
    const tag = reader.unsignedVarint();
    if (tag <= previous) throw new WireError(`tag ${tag} is out of order after tag ${previous}`);
    previous = tag;
    reader.skip(reader.unsignedVarint());
  }
}
