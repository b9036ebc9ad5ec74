import type { TlsSettings } from './tls.ts';

/**
 * The environment port: what security settings refer to outside the process. These are environment variables, files
 * with secrets, OAuth endpoints and DNS names.
 *
 * Only the real adapter has this port. In the simulator, a setting that needs it is rejected.
 */
export interface Environment {
  /** The value of an environment variable, or null if it is not set. */
  variable(name: string): string | null;
  /** Reads a regular file as UTF-8. A URL must have the `file:` scheme. Throws an error that names the file. */
  readText(location: string | URL): string;
  exists(path: string): boolean;
  /** The components of the normalized path, or null if the path is relative. Symbolic links are not resolved. */
  pathComponents(path: string): readonly string[] | null;
  /** Sends one HTTP request and follows no redirect. Rejects with `NetworkError` (`ETLS` if the handshake fails). */
  request(request: HttpRequest): Promise<HttpResponse>;
  /** The canonical host name of each address of `host`. An IP address is returned unchanged. */
  canonicalNames(host: string): Promise<readonly string[]>;
  /** The name of this machine. */
  hostName?(): string;
  /** Converts a PEM private key, which may be encrypted, to unencrypted PKCS #8. */
  decryptKey(pem: string, passphrase: string | null): Promise<string>;
}

export interface HttpRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** With a body the method is POST, without one GET. */
  readonly body: string | null;
  readonly connectTimeoutMs: number;
  /** The time from the connection to the end of the response. */
  readonly readTimeoutMs: number;
  /** Used for https URLs. */
  readonly tls: TlsSettings;
}

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

/** Throws if there is no environment. `purpose` names what needs it. */
export function requireEnvironment(environment: Environment | undefined, purpose: string): Environment {
  if (environment === undefined) throw new Error(`${purpose} is not available in the simulator`);
  return environment;
}
