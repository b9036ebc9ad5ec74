/** Writes a certificate as a Java trust store. Java reads no PEM file from `javax.net.ssl.trustStore`. */
import { createHash, X509Certificate } from 'node:crypto';

/** The magic number of JKS, version 2, one entry, and the tag of a trusted certificate. */
const HEAD = Buffer.from('feedfeed000000020000000100000002', 'hex');
const CREATION_TIME = Buffer.alloc(8);
/** The format hashes these with the content. Java checks that only if it is given a password. */
const [PASSWORD, SALT] = ['changeit', 'Mighty Aphrodite'];

export function trustStoreOf(pem: string): Buffer {
  const { raw } = new X509Certificate(pem);
  const content = Buffer.concat([HEAD, sized('mqlab', 2), CREATION_TIME, sized('X.509', 2), sized(raw, 4)]);
  const hash = createHash('sha1').update(Buffer.from(PASSWORD, 'utf16le').swap16()).update(SALT).update(content);
  return Buffer.concat([content, hash.digest()]);
}

function sized(value: string | Buffer, lengthBytes: number): Buffer {
  const length = Buffer.alloc(lengthBytes);
  length.writeUIntBE(value.length, 0, lengthBytes);
  return Buffer.concat([length, Buffer.from(value)]);
}
