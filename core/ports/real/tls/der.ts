/**
 * A small view of DER values. asn1js does the encoding and decoding.
 *
 * Invariant: input that is not DER throws a StoreError.
 */
import { type AsnType, fromBER, Integer, ObjectIdentifier, Primitive } from 'asn1js';
import { StoreError } from './store-error.ts';

export const TAG = {
  INTEGER: 0x02,
  BIT_STRING: 0x03,
  OCTET_STRING: 0x04,
  NULL: 0x05,
  OID: 0x06,
  UTF8_STRING: 0x0c,
  PRINTABLE_STRING: 0x13,
  TELETEX_STRING: 0x14,
  IA5_STRING: 0x16,
  UTC_TIME: 0x17,
  GENERALIZED_TIME: 0x18,
  GENERAL_STRING: 0x1b,
  UNIVERSAL_STRING: 0x1c,
  BMP_STRING: 0x1e,
  SEQUENCE: 0x30,
  SET: 0x31,
} as const;

/** The JDK's own truststore has about 15,000 nodes, more than the default limit of asn1js. */
const NODES_MAX = 1_000_000;

/** Decodes the first value of `bytes`. */
export function decode(bytes: Uint8Array | ArrayBuffer): AsnType {
  const { offset, result } = fromBER(new Uint8Array(bytes), { maxNodes: NODES_MAX });
  if (offset === -1) throw new StoreError(`it is not valid ASN.1 (${result.error})`);
  return result;
}

export class DerValue {
  readonly tag: number;
  readonly content: Buffer;
  /** The encoding, including tag and length. */
  readonly whole: Buffer;
  #decoded: AsnType | null;

  constructor(tag: number, content: Buffer, whole: Buffer, decoded: AsnType | null = null) {
    this.tag = tag;
    this.content = content;
    this.whole = whole;
    this.#decoded = decoded;
  }

  get #block(): AsnType {
    return (this.#decoded ??= decode(this.whole));
  }

  get values(): readonly DerValue[] {
    const { value } = this.#block.valueBlock as { value?: unknown };
    return Array.isArray(value) ? value.map(viewOf) : [];
  }

  at(index: number): DerValue {
    const value = this.values[index];
    if (value === undefined) throw new StoreError('an ASN.1 field is missing');
    return value;
  }

  get oid(): string {
    if (!(this.#block instanceof ObjectIdentifier)) throw new StoreError('expected an object identifier');
    return this.#block.getValue();
  }

  get integer(): number {
    if (!(this.#block instanceof Integer)) throw new StoreError('expected an integer');
    return Number(this.#block.toBigInt());
  }
}

function viewOf(block: AsnType): DerValue {
  const whole = Buffer.from(block.valueBeforeDecodeView);
  return new DerValue(whole[0]!, whole.subarray(block.idBlock.blockLength + block.lenBlock.blockLength), whole, block);
}

/** The first value of `bytes`. */
export const readValue = (bytes: Buffer): DerValue => viewOf(decode(bytes));

/** Encodes a value with a one-byte tag. */
export function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const idBlock = { tagClass: 1, tagNumber: TAG.OCTET_STRING };
  const bytes = Buffer.from(new Primitive({ idBlock, valueHex: new Uint8Array(Buffer.concat(parts)) }).toBER());
  bytes[0] = tag;
  return bytes;
}
