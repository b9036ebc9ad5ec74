import { X509Certificate } from 'node:crypto';
import { getCiphers, type SecureContextOptions, type SecureVersion } from 'node:tls';
import { NetworkError } from '../../network.ts';
import type { TlsSettings, TlsSource } from '../../tls.ts';
import { filesSeen, readIdentity, readTrusted } from './stores.ts';

/**
 * Converts TLS settings to node:tls contexts, and rebuilds them when the settings or a store file change.
 *
 * Invariant: once a context exists, there always is one. If a store becomes unreadable, the error is reported and the
 * old context stays in use.
 */
export const TLS_PROBLEM = 'ETLS';
/** The minimum interval between checks of the store files. */
const LOOK_MS = 200;
const VERSIONS: readonly SecureVersion[] = ['TLSv1.2', 'TLSv1.3'];

export class TlsContexts<T> {
  readonly #source: TlsSource;
  readonly #make: (settings: TlsSettings, options: SecureContextOptions) => T;
  #made: { readonly settings: TlsSettings; readonly seen: string; readonly context: T } | null = null;
  /** The certificate chain of the current context. */
  #chain: string | undefined;
  #lookedMs = 0;

  constructor(source: TlsSource, make: (settings: TlsSettings, options: SecureContextOptions) => T) {
    this.#source = source;
    this.#make = make;
  }

  /** Throws NetworkError if no context could be built yet. */
  current(): T {
    const settings = this.#source.settings();
    const made = this.#made;
    const nowMs = performance.now();
    if (made !== null && made.settings === settings && nowMs - this.#lookedMs < LOOK_MS) return made.context;
    this.#lookedMs = nowMs;
    const seen = filesSeen(settings);
    if (made !== null && made.settings === settings && made.seen === seen) return made.context;
    try {
      const options = contextOptions(settings);
      checkReplacement(this.#chain, options.cert, settings);
      const context = this.#make(settings, options);
      this.#chain = options.cert;
      this.#made = { settings, seen, context };
      return context;
    } catch (error) {
      const { message } = error as Error;
      if (made === null) throw new NetworkError(TLS_PROBLEM, message);
      this.#made = { ...made, settings, seen };
      this.#source.onProblem?.(`${message}; the previous stores remain in use`);
      return made.context;
    }
  }
}

/** Returns the reason why the settings are unusable, or null. `previous` holds the settings that they replace. */
export function settingsProblem(settings: TlsSettings, previous?: TlsSettings): string | null {
  try {
    const { cert } = contextOptions(settings);
    const isRestricted = settings.allowsDnChange === false || settings.allowsSanChange === false;
    if (isRestricted && previous !== undefined) checkReplacement(readIdentity(previous)?.chain, cert, settings);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

function checkReplacement(oldChain: string | undefined, newChain: string | undefined, settings: TlsSettings): void {
  if (oldChain === undefined || newChain === undefined) return;
  const [before, after] = [new X509Certificate(oldChain), new X509Certificate(newChain)];
  if (settings.allowsDnChange === false && before.subject?.toLowerCase() !== after.subject?.toLowerCase()) {
    throw new Error('the new certificate has a different subject, and ssl.allow.dn.changes is false');
  }
  const namesOf = ({ subjectAltName }: X509Certificate): string[] => subjectAltName?.split(', ') ?? [];
  if (settings.allowsSanChange === false && namesOf(before).some((name) => !namesOf(after).includes(name))) {
    throw new Error('the new certificate lacks a subject alternative name, and ssl.allow.san.changes is false');
  }
}

interface ContextOptions extends SecureContextOptions {
  readonly key?: string;
  readonly cert?: string;
}

interface PeerVerification {
  readonly checkServerIdentity?: () => undefined;
  readonly rejectUnauthorized?: false;
}

/** All options for `tls.connect`. Throws if a store cannot be read. */
export function clientOptions(settings: TlsSettings): ContextOptions & PeerVerification {
  return { ...clientContext(settings, contextOptions(settings)), ...peerVerification(settings) };
}

export function clientContext<O extends SecureContextOptions>({ clientVersionMax }: TlsSettings, options: O): O {
  if (clientVersionMax !== 'TLSv1.2') return options;
  if (options.minVersion === 'TLSv1.3') {
    throw new Error('ssl.protocol is TLSv1.2, but ssl.enabled.protocols or ssl.cipher.suites allows only TLSv1.3');
  }
  return { ...options, maxVersion: clientVersionMax };
}

export function peerVerification({ checksHostname, checksCertificate }: TlsSettings): PeerVerification {
  return {
    ...(checksHostname ? {} : { checkServerIdentity: () => undefined }),
    ...(checksCertificate === false ? { rejectUnauthorized: false } : {}),
  };
}

function contextOptions(settings: TlsSettings): ContextOptions {
  const identity = readIdentity(settings);
  const trusted = readTrusted(settings);
  const enabled = VERSIONS.filter((each) => settings.protocols.includes(each));
  if (enabled.length === 0) throw new Error(`ssl.enabled.protocols: expected at least one of ${VERSIONS.join(', ')}`);
  const ciphers = ciphersOf(settings.cipherSuites);
  const versions = enabled.filter((version) => hasCipherFor(version, settings.cipherSuites, ciphers));
  if (versions.length === 0) throw new Error(`ssl.cipher.suites: no listed suite works with ${enabled.join(' or ')}`);
  return {
    ...(identity === null ? {} : { key: identity.key, cert: identity.chain }),
    // As in Java, every certificate in the truststore is a trust anchor, even if it is not a root.
    ...(trusted === null ? {} : { ca: [...trusted], allowPartialTrustChain: true }),
    ...(ciphers.length === 0 ? {} : { ciphers: ciphers.join(':') }),
    minVersion: versions[0]!,
    maxVersion: versions.at(-1)!,
  };
}

const isIanaName = (suite: string): boolean => /^(TLS|SSL)_\w+$/.test(suite);

/** Suites that OpenSSL lacks are left out. Other entries, such as librdkafka's cipher strings, are passed on. */
function ciphersOf(suites: readonly string[]): string[] {
  const known = suites.length === 0 ? [] : getCiphers();
  const isUsable = (suite: string): boolean => !isIanaName(suite) || known.includes(opensslName(suite).toLowerCase());
  return suites.filter(isUsable).map(opensslName);
}

/** OpenSSL keeps its default suites for a version that the list does not mention. Java disables that version. */
function hasCipherFor(version: SecureVersion, suites: readonly string[], ciphers: readonly string[]): boolean {
  if (suites.length === 0 || !suites.every(isIanaName)) return true;
  return ciphers.some((cipher) => cipher.startsWith('TLS_') === (version === 'TLSv1.3'));
}

/** Converts an IANA suite name to OpenSSL's. The two differ only for TLS 1.2. */
function opensslName(suite: string): string {
  const match = /^TLS_(.+)_WITH_(.+)_(\d+)_(GCM|CBC)_(SHA\d*)$/.exec(suite);
  if (match !== null) {
    const [, exchange, cipher, bits, mode, digest] = match;
    const prefix = exchange === 'RSA' ? '' : `${exchange!.replace('_', '-')}-`;
    return `${prefix}${cipher}${bits}-${mode === 'GCM' ? 'GCM-' : ''}${digest}`;
  }
  const chacha = /^TLS_(.+)_WITH_CHACHA20_POLY1305_SHA256$/.exec(suite);
  return chacha === null ? suite : `${chacha[1]!.replace('_', '-')}-CHACHA20-POLY1305`;
}
