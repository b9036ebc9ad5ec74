/** Reads from the first bytes of a request what the proxy needs to forward it. */
import { readRequestHeader, readRequestHeaderStart, requestHeaderVersion } from '../../protocol/header.ts';
import { Produce } from '../../protocol/messages/00-produce.ts';
import { apiOf } from '../../protocol/messages/all.ts';
import { Reader } from '../../protocol/reader.ts';
import type { Api } from '../../protocol/schema.ts';

const TRANSACTIONAL_ID_SINCE = 3;

export interface RequestStart {
  readonly apiKey: number;
  readonly version: number;
  readonly correlationId: number;
  /** Undefined for an API that mqlab does not know. */
  readonly api: Api | undefined;
  /** Whether mqlab can decode this version. */
  readonly isKnown: boolean;
  /** False for Produce with acks=0. */
  readonly hasResponse: boolean;
}

/** Throws WireError if `start` is too short. */
export function readRequestStart(start: Buffer): RequestStart {
  const { apiKey, apiVersion: version, correlationId } = readRequestHeaderStart(new Reader(start));
  const api = apiOf(apiKey);
  const isKnown = api !== undefined && version >= api.request.versionMin && version <= api.request.versionMax;
  const hasResponse = apiKey !== Produce.key || acksOf(start, version) !== 0;
  return { apiKey, version, correlationId, api, isKnown, hasResponse };
}

/** Returns a reader that is positioned at the body, and the client id. */
export function readHeader(frame: Buffer, api: Api, version: number): { reader: Reader; clientId: string | null } {
  const reader = new Reader(frame);
  return { reader, clientId: readRequestHeader(reader, () => requestHeaderVersion(api, version)).clientId };
}

function acksOf(start: Buffer, version: number): number {
  const { reader } = readHeader(start, Produce, version);
  if (Produce.request.isFlexible(version)) reader.compactNullableString();
  else if (version >= TRANSACTIONAL_ID_SINCE) reader.nullableString();
  return reader.int16();
}
