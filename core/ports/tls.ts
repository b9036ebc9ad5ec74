/**
 * A keystore or truststore, from Kafka's `ssl.*` settings. The real adapter reads it, and reloads it when it changes.
 */
export interface TlsStore {
  /** The file's path, or null if the certificates and key are inline PEM. */
  readonly location: string | null;
  readonly password: string | null;
  readonly key: string | null;
  readonly certificates: string | null;
  /** A separate PEM file with the private key (librdkafka's ssl.key.location). */
  readonly keyLocation?: string | null;
}

export type ClientAuth = 'none' | 'requested' | 'required';

export interface TlsSettings {
  /** This side's identity. Only a client may have none. */
  readonly keystore: TlsStore | null;
  /** The password of the key, if it differs from that of the store. */
  readonly keyPassword: string | null;
  /** The trusted CAs, or null for Node's defaults. */
  readonly truststore: TlsStore | null;
  /** For servers: whether clients must present a certificate. */
  readonly clientAuth: ClientAuth;
  /** For clients: whether the server's certificate must match its host name. */
  readonly checksHostname: boolean;
  /** TLSv1.2, TLSv1.3 */
  readonly protocols: readonly string[];
  /** IANA or OpenSSL names. Empty means Node's defaults. */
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

/** Supplies the settings for each new connection, so that changes apply from the next one. */
export interface TlsSource {
  settings(): TlsSettings;
  /** For listeners: called when a handshake fails. */
  onRefused?(remote: string, reason: string): void;
  /** Called when a changed store is unreadable. The old one stays in use. */
  onProblem?(message: string): void;
}
