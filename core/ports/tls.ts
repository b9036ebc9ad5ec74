/**
 * What TLS needs, in the words of Kafka's `ssl.*` settings. Stores are named or given as text: the real adapter reads them, and again when they have changed.
 */
export interface TlsStore {
  /** Of a file. Null: the certificates, and of a keystore the key, stand in the settings themselves, as PEM. */
  readonly location: string | null;
  readonly password: string | null;
  readonly key: string | null;
  readonly certificates: string | null;
  /** A separate PEM file with the private key (librdkafka's ssl.key.location). */
  readonly keyLocation?: string | null;
}

export type ClientAuth = 'none' | 'requested' | 'required';

export interface TlsSettings {
  /** Who this side is; null: nobody, which only a client may be. */
  readonly keystore: TlsStore | null;
  /** Of the key within its store, where it has its own. */
  readonly keyPassword: string | null;
  /** Whom this side trusts; null: the authorities that come with the runtime. */
  readonly truststore: TlsStore | null;
  /** Of a server: whether clients show a certificate. */
  readonly clientAuth: ClientAuth;
  /** Of a client: the certificate must be made out to the host's name. */
  readonly checksHostname: boolean;
  /** TLSv1.2, TLSv1.3 */
  readonly protocols: readonly string[];
  /** By the names of IANA or OpenSSL; empty: the runtime's. */
  readonly cipherSuites: readonly string[];
  /** The highest version that a client offers (ssl.protocol). */
  readonly clientVersionMax?: 'TLSv1.2';
  /** False: a client accepts any server certificate (librdkafka's enable.ssl.certificate.verification). */
  readonly checksCertificate?: boolean;
  /** False: a replacement keystore must have the same subject (ssl.allow.dn.changes). */
  readonly allowsDnChange?: boolean;
  /** False: a replacement keystore must keep every subject alternative name (ssl.allow.san.changes). */
  readonly allowsSanChange?: boolean;
}

/** Where the settings come from: looked at for each connection, so that altered ones hold from the next connection on. */
export interface TlsSource {
  settings(): TlsSettings;
  /** Of a listener: who did not come through the handshake, and why. */
  onRefused?(remote: string, reason: string): void;
  /** A store that was changed cannot be read: the old one goes on. */
  onProblem?(message: string): void;
}
