import type { Files } from '../../ports/files.ts';
import type { TlsSettings } from '../../ports/tls.ts';
import { fetchText, type HttpPorts, isFileUrl } from '../../security/http.ts';
import { type KeySet, parseKeySet } from './jwt.ts';

/**
 * Loads the keys that sign tokens from sasl.oauthbearer.jwks.endpoint.url, which is a file or an HTTP URL.
 *
 * Invariant: at most one request is in flight, and none is sent during the backoff, however many clients authenticate.
 * Cached keys are kept if a request fails.
 */
interface KeySetSourceOptions {
  readonly url: string;
  readonly refreshMs: number;
  readonly backoffMs: number;
  /** The backoff doubles with each failure, up to this. Default: it does not grow. */
  readonly backoffMsMax?: number;
  readonly tls: () => TlsSettings;
  readonly onProblem: (message: string) => void;
}

const ANSWER_MS_MAX = 10_000;
const FILE_BYTES_MAX = 1024 * 1024;

export class KeySetSource {
  private readonly ports: HttpPorts & { readonly files: Files };
  private readonly options: KeySetSourceOptions;
  private keys: KeySet = [];
  private askedAtMs = Number.NEGATIVE_INFINITY;
  private failures = 0;
  private question: Promise<void> | null = null;

  constructor(ports: HttpPorts & { readonly files: Files }, options: KeySetSourceOptions) {
    this.ports = ports;
    this.options = options;
  }

  /** `isEnough` tells whether the cached keys include the required one. If not, they may be stale. */
  async current(isEnough: (keys: KeySet) => boolean): Promise<KeySet> {
    const ageMs = this.ports.clock.monotonic() - this.askedAtMs;
    const { refreshMs, backoffMs, backoffMsMax = backoffMs } = this.options;
    const waitMs = Math.min(
      backoffMs * 2 ** Math.min(Math.max(0, this.failures - 1), 30),
      Math.max(backoffMs, backoffMsMax),
    );
    const isDue = ageMs >= refreshMs || ((this.failures > 0 || !isEnough(this.keys)) && ageMs >= waitMs);
    if (isDue) {
      this.question ??= this.refresh().finally(() => {
        this.question = null;
      });
    }
    if (this.question !== null) await this.question;
    return this.keys;
  }

  private async refresh(): Promise<void> {
    this.askedAtMs = this.ports.clock.monotonic();
    const { url, tls, onProblem } = this.options;
    try {
      this.keys = parseKeySet(
        isFileUrl(url) ? this.read(url) : await fetchText(this.ports, { url, timeoutMs: ANSWER_MS_MAX, tls: tls() }),
      );
      this.failures = 0;
    } catch (error) {
      this.failures++;
      onProblem(`sasl.oauthbearer.jwks.endpoint.url ${url}: ${(error as Error).message}`);
    }
  }

  private read(url: string): string {
    if (this.ports.environment !== undefined) return this.ports.environment.readText(new URL(url));
    const file = this.ports.files.open(decodeURIComponent(new URL(url).pathname), 'read');
    try {
      const bytes = Buffer.alloc(Math.min(file.size, FILE_BYTES_MAX));
      file.readInto(bytes, 0);
      return bytes.toString();
    } finally {
      file.close();
    }
  }
}
