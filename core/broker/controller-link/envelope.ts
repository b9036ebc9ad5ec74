import { FileSlice } from '../../ports/files.ts';
import type { Part } from '../../ports/network.ts';
import { Reader } from '../../protocol/reader.ts';
import { WireError } from '../../protocol/wire-error.ts';
import { Writer } from '../../protocol/writer.ts';
import type { KafkaPrincipal } from '../../rpc/principal.ts';

/** The contents of an Envelope (KIP-590): request frame, principal in Kafka's default format, client address. */
const SIZE_BYTES = 4;
const PRINCIPAL_VERSION = 0;

/** `DefaultPrincipalData` v0. */
export function principalBytes({ type, name, isByToken }: KafkaPrincipal): Buffer {
  const writer = new Writer(32);
  writer.int16(PRINCIPAL_VERSION);
  writer.compactNullableString(type);
  writer.compactNullableString(name);
  writer.bool(isByToken);
  writer.unsignedVarint(0); // no tagged fields
  return writer.toBuffer();
}

/** The principal of the request in an envelope. Throws WireError for malformed bytes. */
export function readPrincipal(bytes: Buffer): KafkaPrincipal {
  const reader = new Reader(bytes);
  const version = reader.int16();
  if (version !== PRINCIPAL_VERSION) throw new WireError(`unknown principal version ${version}`);
  return {
    type: reader.compactNullableString() ?? '',
    name: reader.compactNullableString() ?? '',
    isByToken: reader.bool(),
  };
}

/** The inverse of `hostBytes`. */
export function hostOf(bytes: Buffer): string {
  return [...bytes].join('.');
}

/** The four bytes of an IPv4 address; the loopback address for anything else. */
export function hostBytes(host: string): Buffer {
  const parts = host.replace('::ffff:', '').split('.').map(Number);
  const isAddress = parts.length === 4 && parts.every((each) => each >= 0 && each <= 255);
  return Buffer.from(isAddress ? parts : [127, 0, 0, 1]);
}

/** Joins a response frame into one buffer, without the size prefix. Controller responses have no file slices. */
export function frameOf(parts: readonly Part[]): Buffer {
  const bytes = parts.map((part) => {
    if (part instanceof FileSlice) throw new Error('an in-process response cannot contain a file slice');
    return part;
  });
  return Buffer.concat(bytes).subarray(SIZE_BYTES);
}
