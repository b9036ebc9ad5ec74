/**
 * Reads PKCS #12 stores (RFC 7292). PKI.js parses the structures, and node-forge derives the keys and decrypts.
 *
 * Neither library can do it alone. PKI.js lacks the RC2 and 3DES ciphers of older stores. The reader of node-forge
 * lacks non-ASCII passwords and separate key passwords. Node's own reader rejects a store without a key.
 */
import type { AsnType, OctetString } from 'asn1js';
import forge from 'node-forge';
import * as pki from 'pkijs';
import { decode } from './der.ts';
import { StoreError, WRONG_PASSWORD } from './store-error.ts';

export interface StoreEntries {
  /** PKCS #8 in DER. */
  readonly keys: readonly Buffer[];
  /** X.509 in DER, in the order of the file. */
  readonly certificates: readonly Buffer[];
  /** The certificates that Java trusts: trusted entries, and the first certificate of each key entry. */
  readonly trusted: readonly Buffer[];
}

const PBES2 = '1.2.840.113549.1.5.13';
/** Bag attributes: keytool's mark of a trusted entry, and the id that links a certificate to its key. */
const ENTRY_ATTRIBUTES = ['2.16.840.1.113894.746875.1.1', '1.2.840.113549.1.9.21'];
const MAC_DIGESTS: Readonly<Record<string, () => forge.md.MessageDigest>> = {
  '1.3.14.3.2.26': () => forge.md.sha1.create(),
  '2.16.840.1.101.3.4.2.1': () => forge.md.sha256.create(),
  '2.16.840.1.101.3.4.2.2': () => forge.md.sha384.create(),
  '2.16.840.1.101.3.4.2.3': () => forge.md.sha512.create(),
};
const MAC_KEY_ID = 3;
/** More iterations would block the event loop for a long time. */
const ITERATIONS_MAX = 10_000_000;

/** `keyPassword` null: the keys are not decrypted, as for a truststore. */
export function readPkcs12(bytes: Buffer, password: string, keyPassword: string | null = password): StoreEntries {
  const { authSafe, macData } = new pki.PFX({ schema: decode(bytes) });
  if (authSafe.contentType !== pki.ContentInfo.DATA) throw new StoreError('signed PKCS12 stores are not supported');
  const content = (authSafe.content as OctetString).getValue();
  if (macData !== undefined) checkMac(macData, content, password);
  const keys: Buffer[] = [];
  const certificates: Buffer[] = [];
  const entries: Buffer[] = [];
  let hasKey = false;
  const { safeContents } = new pki.AuthenticatedSafe({ schema: decode(content) });
  for (const { bagValue: bag, bagAttributes = [] } of safeContents.flatMap((part) => bagsOf(part, password))) {
    if (bag instanceof pki.CertBag) {
      const certificate = Buffer.from((bag.certValue as OctetString).getValue());
      certificates.push(certificate);
      if (bagAttributes.some(({ type }) => ENTRY_ATTRIBUTES.includes(type))) entries.push(certificate);
    } else if (bag instanceof pki.PKCS8ShroudedKeyBag || bag instanceof pki.PrivateKeyInfo) {
      hasKey = true;
      if (keyPassword !== null) keys.push(keyOf(bag, keyPassword, password));
    }
  }
  // `openssl pkcs12 -nokeys` writes a truststore without any attributes.
  return { keys, certificates, trusted: hasKey ? entries : certificates };
}

function bagsOf({ contentType, content }: pki.ContentInfo, password: string): pki.SafeBag[] {
  let bytes: Uint8Array | ArrayBuffer;
  if (contentType === pki.ContentInfo.DATA) bytes = (content as OctetString).getValue();
  else if (contentType === pki.ContentInfo.ENCRYPTED_DATA) {
    const info = new pki.EncryptedData({ schema: content }).encryptedContentInfo;
    bytes = decrypt(info.contentEncryptionAlgorithm, info.getEncryptedContent(), password);
  } else return [];
  return new pki.SafeContents({ schema: decode(bytes) }).safeBags;
}

function keyOf(bag: pki.PKCS8ShroudedKeyBag | pki.PrivateKeyInfo, keyPassword: string, password: string): Buffer {
  if (bag instanceof pki.PrivateKeyInfo) return Buffer.from(bag.toSchema().toBER());
  const withPassword = (text: string): Buffer => decrypt(bag.encryptionAlgorithm, bag.encryptedData.getValue(), text);
  try {
    return withPassword(keyPassword);
  } catch (error) {
    // keytool ignores -keypass for PKCS12 and uses the store password.
    if (keyPassword === password) throw error;
    return withPassword(password);
  }
}

/** node-forge keeps bytes in Latin-1 strings. */
const binary = (bytes: Uint8Array | ArrayBuffer): string => Buffer.from(new Uint8Array(bytes)).toString('latin1');

function checkMac({ mac, macSalt, iterations = 1 }: pki.MacData, content: ArrayBuffer, password: string): void {
  const digest = MAC_DIGESTS[mac.digestAlgorithm.algorithmId]?.();
  // PBMAC1 (RFC 9579) is not verified. A wrong password fails the decryption instead.
  if (digest === undefined) return;
  if (iterations < 1 || iterations > ITERATIONS_MAX) throw new StoreError(`${iterations} iterations are not allowed`);
  const salt = forge.util.createBuffer(binary(macSalt.getValue()));
  const hmac = forge.hmac.create();
  hmac.start(digest, forge.pkcs12.generateKey(password, salt, MAC_KEY_ID, iterations, digest.digestLength, digest));
  hmac.update(binary(content));
  if (hmac.getMac().getBytes() !== binary(mac.digest.getValue())) throw new StoreError(WRONG_PASSWORD);
}

/** Missing from the type declarations of node-forge. */
interface PasswordEncryption {
  getCipher(oid: string, parameters: forge.asn1.Asn1, password: string): forge.cipher.BlockCipher;
}

function decrypt(algorithm: pki.AlgorithmIdentifier, bytes: ArrayBuffer, password: string): Buffer {
  const { algorithmId } = algorithm;
  const { pbe } = forge.pki as unknown as { pbe: PasswordEncryption };
  let cipher: forge.cipher.BlockCipher;
  try {
    const parameters = forge.asn1.fromDer(binary((algorithm.algorithmParams as AsnType).toBER()));
    // PBES2 encodes the password as UTF-8, the older schemes as UTF-16.
    cipher = pbe.getCipher(algorithmId, parameters, algorithmId === PBES2 ? binary(Buffer.from(password)) : password);
  } catch (error) {
    throw new StoreError(
      `cannot decrypt it (${algorithmId}: ${(error as Error).message}) Convert it with keytool -importkeystore`,
    );
  }
  cipher.update(forge.util.createBuffer(binary(bytes)));
  try {
    if (cipher.finish()) {
      const plain = Buffer.from(cipher.output.getBytes(), 'latin1');
      // The padding check alone passes too often with a wrong password.
      if (decode(plain).blockLength === plain.length) return plain;
    }
  } catch {
    // Reported below.
  }
  throw new StoreError(WRONG_PASSWORD);
}
