import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeLatin1, decodeLossily } from '../../../support/text-encoding.ts';
import type { TlsSettings, TlsStore } from '../../tls.ts';
import { FileLimitError } from '../file-limits.ts';
import { readUserFile, readUserText } from '../user-files.ts';
import { isJks, readJks } from './jks.ts';
import { der, pkcs12 } from './on-demand.ts';
import type { StoreEntries } from './pkcs12.ts';
import { StoreError } from './store-error.ts';

/**
 * Reads keystores and truststores. The format (PEM, PKCS #12 or JKS) is detected from the content.
 *
 * Invariant: an identity's chain starts with the certificate of its key. Errors name the store's setting and path, but
 * never its content.
 */
interface Identity {
  readonly key: string;
  /** PEM certificates, starting with that of the key. */
  readonly chain: string;
}

const PEM = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g;
const DER_SEQUENCE = 0x30;
const LINE = 64;

interface Pem {
  readonly kind: string;
  readonly text: string;
}

/** In properties files, PEM text may have spaces or nothing in place of line breaks. */
function pemBlocks(text: string): Pem[] {
  return [...text.matchAll(PEM)].map(([whole, kind, body]) => {
    if (body!.includes(':')) return { kind: kind!, text: whole }; // legacy encrypted PEM has headers, so its line breaks matter
    const lines = body!.replace(/\s+/g, '').match(new RegExp(`.{1,${LINE}}`, 'g')) ?? [];
    return { kind: kind!, text: `-----BEGIN ${kind}-----\n${lines.join('\n')}\n-----END ${kind}-----\n` };
  });
}

const certificatePem = (bytes: Buffer): string => {
  return pemBlocks(`-----BEGIN CERTIFICATE-----${bytes.toString('base64')}-----END CERTIFICATE-----`)[0]!.text;
};

interface Content {
  readonly keys: readonly KeyObject[];
  readonly certificates: readonly string[];
}

const JCEKS_MAGIC = 'cececece';

/** A truststore yields its trusted certificates and no keys, so it needs no key password. */
function contentOf(store: TlsStore, role: 'keystore' | 'truststore', keyPassword: string | null): Content {
  const isKeystore = role === 'keystore';
  const { location, password, keyLocation = null } = store;
  const key = keyLocation === null ? (store.key ?? '') : readUserText(keyLocation, 'credentials', decodeLatin1);
  const fromPem = (text: string): Content => pemContent(`${key}\n${text}`, isKeystore, keyPassword ?? password);
  if (location === null) return fromPem(store.certificates ?? '');
  if (!isKeystore && statSync(location).isDirectory()) return fromPem(directoryText(location));
  const bytes = readUserFile(location, 'credentials');
  const ofKeys = isKeystore ? (keyPassword ?? password ?? '') : null;
  const fromEntries = ({ keys, certificates, trusted }: StoreEntries): Content => ({
    keys: keys.map((each) => createPrivateKey({ key: each, format: 'der', type: 'pkcs8' })),
    certificates: (isKeystore ? certificates : trusted).map(certificatePem),
  });
  if (isJks(bytes)) return fromEntries(readJks(bytes, password, ofKeys));
  if (bytes.toString('hex', 0, 4) === JCEKS_MAGIC) {
    throw new StoreError('JCEKS stores are not supported. Convert it to PKCS12 with keytool -importkeystore');
  }
  if (bytes[0] !== DER_SEQUENCE || bytes.includes('-----BEGIN ')) return fromPem(decodeLatin1(location, bytes));
  // A certificate starts with a sequence, a PKCS #12 store with its version.
  if (der().readValue(bytes).at(0).tag === DER_SEQUENCE) return fromPem(certificatePem(bytes));
  return fromEntries(pkcs12().readPkcs12(bytes, password ?? '', ofKeys));
}

/** librdkafka's ssl.ca.location may be a directory of PEM files. It may also have binary files. */
function directoryText(directory: string): string {
  return readdirSync(directory)
    .map((name) => join(directory, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .map((path) => decodeLossily(readUserFile(path, 'credentials')))
    .join('\n');
}

function pemContent(text: string, withKeys: boolean, passphrase: string | null): Content {
  const blocks = pemBlocks(text);
  const keys = withKeys ? blocks.filter(({ kind }) => kind.endsWith('PRIVATE KEY')) : [];
  const certificates = blocks.filter(({ kind }) => kind.endsWith('CERTIFICATE'));
  if (blocks.length === 0) throw new StoreError('it is not in PEM, PKCS12 or JKS format');
  return {
    keys: keys.map(({ text: key }) => {
      try {
        return createPrivateKey({ key, format: 'pem', passphrase: passphrase ?? '' });
      } catch {
        throw new StoreError('cannot read its private key. An encrypted key needs the correct ssl.key.password');
      }
    }),
    certificates: certificates.map((each) => each.text),
  };
}

/** `what` is the setting's name, for error messages. */
function told<T>(what: string, { location }: TlsStore, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof FileLimitError) throw new StoreError(`${what} ${error.message}`);
    const { code, message, path } = error as NodeJS.ErrnoException;
    const why = code !== 'ENOENT' ? message : `no such file${path === location ? '' : `: ${path}`}`;
    throw new StoreError(`${what}${location === null ? '' : ` ${location}`}: ${why}`);
  }
}

export function readIdentity({ keystore, keyPassword }: TlsSettings): Identity | null {
  if (keystore === null) return null;
  return told(`ssl.keystore${keystore.location === null ? '' : '.location'}`, keystore, () => {
    const { keys, certificates } = contentOf(keystore, 'keystore', keyPassword);
    const [key] = keys;
    if (key === undefined) throw new StoreError('it holds no private key');
    const parsed = certificates.map((text) => ({ text, certificate: new X509Certificate(text) }));
    const own = parsed.find(({ certificate }) => certificate.checkPrivateKey(key));
    if (own === undefined) throw new StoreError('it holds no certificate for its key');
    const chain = [own];
    for (;;) {
      const { certificate } = chain.at(-1)!;
      const issuer = parsed.find((each) => !chain.includes(each) && certificate.checkIssued(each.certificate));
      if (issuer === undefined) break;
      chain.push(issuer);
    }
    return {
      key: key.export({ type: 'pkcs8', format: 'pem' }) as string,
      chain: chain.map(({ text }) => text).join(''),
    };
  });
}

/** Returns the trusted PEM certificates, or null for Node's default CAs. */
export function readTrusted({ truststore }: TlsSettings): readonly string[] | null {
  if (truststore === null) return null;
  return told(`ssl.truststore${truststore.location === null ? '' : '.location'}`, truststore, () => {
    const { certificates } = contentOf(truststore, 'truststore', null);
    if (certificates.length === 0) throw new StoreError('it holds no certificate');
    for (const text of certificates) new X509Certificate(text);
    return certificates;
  });
}

/** Returns a fingerprint that changes when a store file does. */
export function filesSeen({ keystore, truststore }: TlsSettings): string {
  return [keystore?.location, keystore?.keyLocation, truststore?.location]
    .map((path) => {
      if (path === null || path === undefined) return '';
      const found = statSync(path, { throwIfNoEntry: false });
      return found === undefined ? 'none' : `${found.ino}:${found.size}:${found.mtimeMs}`;
    })
    .join(' ');
}
