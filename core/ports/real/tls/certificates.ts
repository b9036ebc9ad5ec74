import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hash,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import * as asn1 from 'asn1js';
import forge from 'node-forge';
import * as pki from 'pkijs';
import { DAY_MS } from '../../../support/units.ts';

/**
 * Creates X.509 certificates for local clusters and tests: a certificate authority, and what it issues to brokers and
 * clients. PKI.js encodes the certificates and node:crypto signs them.
 *
 * Keys are P-256 and signatures are ECDSA with SHA-256, which every Kafka client supports.
 */
export interface KeyAndChain {
  /** PKCS #8, PEM. */
  readonly key: string;
  /** The PEM certificate, followed by that of the CA. */
  readonly chain: string;
}

export interface CertificateSpec {
  /** The common name. */
  readonly name: string;
  readonly organization?: string;
  /** The subject alternative names: host names and IP addresses. */
  readonly hosts?: readonly string[];
  readonly validFrom: Date;
  readonly days: number;
}

const SERIAL_BYTES = 16;
const X509_V3 = 2;
const ECDSA_SHA256 = '1.2.840.10045.4.3.2';
const [COMMON_NAME, ORGANIZATION] = ['2.5.4.3', '2.5.4.10'];
/** serverAuth and clientAuth. */
const PURPOSES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];
const SIGN_CERTIFICATES_AND_CRLS = { valueHex: Uint8Array.of(0x06), unusedBits: 1 };
const DIGITAL_SIGNATURE = { valueHex: Uint8Array.of(0x80), unusedBits: 7 };

export class CertificateAuthority {
  /** The PEM certificate, for truststores. */
  readonly certificate: string;
  readonly key: string;
  readonly #key: KeyObject;
  readonly #subject: pki.RelativeDistinguishedNames;

  private constructor(wish: CertificateSpec, key: KeyObject, certificate: string | null) {
    this.#key = key;
    this.#subject = nameOf(wish);
    this.key = pemOf(key);
    this.certificate =
      certificate ??
      this.#signed(wish, createPublicKey(key), [
        extension(pki.id_BasicConstraints, new pki.BasicConstraints({ cA: true }).toSchema(), true),
        extension(pki.id_KeyUsage, new asn1.BitString(SIGN_CERTIFICATES_AND_CRLS), true),
      ]);
  }

  static create(wish: CertificateSpec): CertificateAuthority {
    return new CertificateAuthority(wish, newKey(), null);
  }

  /** Loads an existing CA. `wish` must have its original name. */
  static open(wish: CertificateSpec, key: string, certificate: string): CertificateAuthority {
    return new CertificateAuthority(wish, createPrivateKey(key), certificate);
  }

  issue(wish: CertificateSpec): KeyAndChain {
    const key = newKey();
    const altNames = (wish.hosts ?? []).map(hostName);
    const chain = this.#signed(wish, createPublicKey(key), [
      extension(pki.id_KeyUsage, new asn1.BitString(DIGITAL_SIGNATURE), true),
      extension(pki.id_ExtKeyUsage, new pki.ExtKeyUsage({ keyPurposes: PURPOSES }).toSchema()),
      ...(altNames.length === 0 ? [] : [extension(pki.id_SubjectAltName, new pki.AltName({ altNames }).toSchema())]),
    ]);
    return { key: pemOf(key), chain: `${chain}${this.certificate}` };
  }

  #signed(wish: CertificateSpec, publicKey: KeyObject, extensions: readonly pki.Extension[]): string {
    const from = wish.validFrom.getTime();
    const serial = new Uint8Array(randomBytes(SERIAL_BYTES));
    serial[0] = (serial[0]! & 0x7f) | 0x40;
    const algorithm = new pki.AlgorithmIdentifier({ algorithmId: ECDSA_SHA256 });
    const authorityKey = new pki.AuthorityKeyIdentifier({ keyIdentifier: keyId(createPublicKey(this.#key)) });
    const certificate = new pki.Certificate({
      version: X509_V3,
      serialNumber: new asn1.Integer({ valueHex: serial }),
      signature: algorithm,
      signatureAlgorithm: algorithm,
      issuer: this.#subject,
      subject: nameOf(wish),
      notBefore: timeOf(from),
      notAfter: timeOf(from + wish.days * DAY_MS),
      subjectPublicKeyInfo: pki.PublicKeyInfo.fromBER(spkiOf(publicKey)),
      extensions: [
        ...extensions,
        extension(pki.id_SubjectKeyIdentifier, keyId(publicKey)),
        extension(pki.id_AuthorityKeyIdentifier, authorityKey.toSchema()),
      ],
    });
    const signature = sign('sha256', Buffer.from(certificate.encodeTBS().toBER()), this.#key);
    certificate.signatureValue = new asn1.BitString({ valueHex: new Uint8Array(signature) });
    return new X509Certificate(Buffer.from(certificate.toSchema(true).toBER())).toString();
  }
}

const newKey = (): KeyObject => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const pemOf = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }) as string;
const spkiOf = (key: KeyObject): Uint8Array<ArrayBuffer> => new Uint8Array(key.export({ type: 'spki', format: 'der' }));
const keyId = (key: KeyObject): asn1.OctetString =>
  new asn1.OctetString({ valueHex: new Uint8Array(hash('sha1', spkiOf(key), 'buffer')) });

/** One RDN per attribute. By default PKI.js would put all attributes into one multi-valued RDN. */
function nameOf({ name, organization }: CertificateSpec): pki.RelativeDistinguishedNames {
  const rdn = (type: string, value: string): asn1.Set =>
    new asn1.Set({
      value: [new pki.AttributeTypeAndValue({ type, value: new asn1.Utf8String({ value }) }).toSchema()],
    });
  const value = [...(organization === undefined ? [] : [rdn(ORGANIZATION, organization)]), rdn(COMMON_NAME, name)];
  return pki.RelativeDistinguishedNames.fromBER(new asn1.Sequence({ value }).toBER());
}

function extension(extnID: string, value: asn1.BaseBlock, critical = false): pki.Extension {
  return new pki.Extension({ extnID, critical, extnValue: value.toBER() });
}

/** RFC 5280 requires whole seconds, and GeneralizedTime from 2050 on. */
function timeOf(ms: number): pki.Time {
  const value = new Date(Math.floor(ms / 1000) * 1000);
  const type = value.getUTCFullYear() < 2050 ? pki.TimeType.UTCTime : pki.TimeType.GeneralizedTime;
  return new pki.Time({ type, value });
}

function hostName(host: string): pki.GeneralName {
  const [DNS_NAME, IP_ADDRESS] = [2, 7] as const;
  if (isIP(host) === 0) return new pki.GeneralName({ type: DNS_NAME, value: host });
  const { bytesFromIP } = forge.util as unknown as { bytesFromIP(address: string): string };
  const valueHex = new Uint8Array(Buffer.from(bytesFromIP(host), 'latin1'));
  return new pki.GeneralName({ type: IP_ADDRESS, value: new asn1.OctetString({ valueHex }) });
}
