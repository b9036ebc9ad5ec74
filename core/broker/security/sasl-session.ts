import type { Clock } from '../../ports/clock.ts';
import type { Part } from '../../ports/network.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { readRequestHeader, requestHeaderVersion } from '../../protocol/header.ts';
import { SaslHandshake } from '../../protocol/messages/17-sasl-handshake.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { SaslAuthenticate } from '../../protocol/messages/36-sasl-authenticate.ts';
import { Reader } from '../../protocol/reader.ts';
import type { KafkaPrincipal } from '../../rpc/principal.ts';
import { type AnyApi, encodeResponse } from '../../rpc/request-codec.ts';
import type { Reply, ServerConnection } from '../../rpc/server-connection.ts';
import type { SaslServer, SaslStep } from './sasl-server.ts';

/**
 * The SASL state machine of one connection: ApiVersions, SaslHandshake, then the mechanism's messages. These are
 * wrapped in SaslAuthenticate, or sent raw after a v0 handshake.
 *
 * Invariants:
 * - No other request is processed before authentication succeeds, and frames are limited in size until then.
 * - A failure is reported after connection.failed.authentication.delay.ms, and closes the connection.
 * - After the session expires (connections.max.reauth.ms, or the token's expiry), only re-authentication with the same
 *   mechanism and user is accepted (KIP-368).
 */
export interface SaslRules {
  readonly mechanisms: () => readonly string[];
  readonly serverOf: (mechanism: string) => SaslServer;
  /** 0 means that sessions do not expire. */
  readonly sessionMsMax: (mechanism: string) => number;
  readonly failureDelayMs: () => number;
  readonly onFailed: () => void;
  readonly onLoggedIn: (connection: ServerConnection) => void;
  readonly onRequest: (
    key: number,
    version: number,
    clientId: string | null,
    from: ServerConnection,
    body: object,
  ) => void;
}

type Handle = (frame: Buffer, connection: ServerConnection) => Reply | Promise<Reply>;

interface Exchange {
  readonly mechanism: string;
  readonly server: SaslServer;
  readonly isBare: boolean;
}

interface Session {
  readonly mechanism: string;
  readonly principal: KafkaPrincipal;
  readonly endsAtMs: number;
}

const SIZE_BYTES = 4;

export class SaslSession {
  private readonly clock: Clock;
  private readonly rules: SaslRules;
  /** Handles requests after authentication. */
  private readonly serve: Handle;
  private exchange: Exchange | null = null;
  private session: Session | null = null;

  constructor(clock: Clock, rules: SaslRules, serve: Handle) {
    this.clock = clock;
    this.rules = rules;
    this.serve = serve;
  }

  handle(frame: Buffer, connection: ServerConnection): Reply | Promise<Reply> {
    const { session, exchange } = this;
    if (session !== null && exchange === null) {
      const isKept = session.endsAtMs === Number.POSITIVE_INFINITY || this.clock.monotonic() < session.endsAtMs;
      if (frame.readInt16BE(0) !== SaslHandshake.key) {
        if (isKept || frame.readInt16BE(0) === ApiVersions.key) return this.serve(frame, connection);
        return close(`the session of ${session.principal.name} expired without re-authentication`);
      }
    }
    if (exchange?.isBare === true) return this.step(exchange, Buffer.from(frame), connection, bareReply);
    return this.request(frame, connection);
  }

  private request(frame: Buffer, connection: ServerConnection): Reply | Promise<Reply> {
    const key = frame.readInt16BE(0);
    if (key === ApiVersions.key && this.exchange === null) return this.serve(frame, connection);
    const api: AnyApi | undefined = [SaslHandshake, SaslAuthenticate].find((each) => each.key === key);
    const isDue = api === SaslHandshake ? this.exchange === null : this.exchange !== null;
    if (api === undefined || !isDue) {
      return close(
        `request with API key ${key} before authentication: set security.protocol on the client to SASL_PLAINTEXT or SASL_SSL`,
      );
    }
    const reader = new Reader(frame);
    const { apiVersion, correlationId, clientId } = readRequestHeader(reader, (_, version) =>
      requestHeaderVersion(api, version),
    );
    const { versionMin, versionMax } = api.request;
    if (apiVersion < versionMin || apiVersion > versionMax)
      return close(`unsupported version ${apiVersion} of ${api.name}`);
    const body = api.request.read(reader, apiVersion) as { mechanism: string; authBytes: Uint8Array };
    this.rules.onRequest(key, apiVersion, clientId, connection, body);
    if (api === SaslHandshake) return this.shakeHands(body.mechanism, apiVersion, correlationId);
    return this.step(this.exchange!, Buffer.from(body.authBytes), connection, (answer) =>
      encodeResponse(SaslAuthenticate, apiVersion, correlationId, answer),
    );
  }

  private shakeHands(mechanism: string, apiVersion: number, correlationId: number): Reply | Promise<Reply> {
    const mechanisms = this.rules.mechanisms();
    const isOffered = mechanisms.includes(mechanism);
    const errorCode = isOffered ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_SASL_MECHANISM;
    const parts = encodeResponse(SaslHandshake, apiVersion, correlationId, { errorCode, mechanisms: [...mechanisms] });
    if (!isOffered) {
      const cause = `mechanism ${JSON.stringify(mechanism.slice(0, 40))} is not enabled; enabled mechanisms: ${mechanisms.join(', ')}`;
      return this.refused(parts, cause);
    }
    if (this.session !== null && this.session.mechanism !== mechanism) {
      return close(`cannot re-authenticate with ${mechanism}: the session uses ${this.session.mechanism}`);
    }
    this.exchange = { mechanism, server: this.rules.serverOf(mechanism), isBare: apiVersion === 0 };
    return { kind: 'send', parts };
  }

  private async step(
    exchange: Exchange,
    message: Buffer,
    connection: ServerConnection,
    encode: (answer: Answer) => readonly Part[],
  ): Promise<Reply> {
    const step = await exchange.server.answer(message);
    if (step.kind === 'continue') return { kind: 'send', parts: encode(answerOf(step.bytes)) };
    const { mechanism } = exchange;
    this.exchange = null;
    const refusal = step.kind === 'refused' ? step : this.mismatch(step);
    if (refusal !== null) {
      const again = this.session === null ? 'authentication' : 're-authentication';
      const errorMessage =
        refusal.told ??
        `Authentication failed during ${again} due to invalid credentials with SASL mechanism ${mechanism}`;
      const answer = { ...answerOf(Buffer.alloc(0)), errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage };
      // A raw exchange has no way to return an error.
      return this.refused(exchange.isBare ? [] : encode(answer), `${mechanism}: ${refusal.cause}`);
    }
    const done = step as Extract<SaslStep, { kind: 'done' }>;
    const lifetimeMs = this.lifetimeMs(mechanism, done.validUntilMs);
    const principal: KafkaPrincipal = { type: 'User', name: done.name, isByToken: done.isByToken ?? false };
    const endsAtMs = lifetimeMs === 0 ? Number.POSITIVE_INFINITY : this.clock.monotonic() + lifetimeMs;
    this.session = { mechanism, principal, endsAtMs };
    connection.admit(principal);
    this.rules.onLoggedIn(connection);
    return { kind: 'send', parts: encode({ ...answerOf(done.bytes), sessionLifetimeMs: lifetimeMs }) };
  }

  private mismatch({ name }: { readonly name: string }): Extract<SaslStep, { kind: 'refused' }> | null {
    const before = this.session?.principal.name;
    if (before === undefined || before === name) return null;
    const told = `Cannot change principals during re-authentication from User:${before}: User:${name}`;
    return { kind: 'refused', told, cause: told };
  }

  /** Returns 0 for no expiry. */
  private lifetimeMs(mechanism: string, validUntilMs: number | undefined): number {
    const bound = this.rules.sessionMsMax(mechanism);
    if (validUntilMs === undefined) return Math.max(0, bound);
    const left = Math.max(1, validUntilMs - this.clock.now());
    return bound > 0 ? Math.min(left, bound) : left;
  }

  private refused(parts: readonly Part[], cause: string): Promise<Reply> {
    this.rules.onFailed();
    return new Promise((resolve) => {
      const reply: Reply = { kind: 'close', reason: `authentication failed: ${cause}`, parts };
      this.clock.setTimer(this.rules.failureDelayMs(), () => resolve(reply));
    });
  }
}

interface Answer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly authBytes: Buffer;
  readonly sessionLifetimeMs: number;
}

const answerOf = (authBytes: Buffer): Answer => ({
  errorCode: ErrorCode.NONE,
  errorMessage: null,
  authBytes,
  sessionLifetimeMs: 0,
});

function bareReply({ authBytes }: Answer): readonly Part[] {
  const size = Buffer.alloc(SIZE_BYTES);
  size.writeInt32BE(authBytes.length, 0);
  return [size, authBytes];
}

const close = (reason: string): Reply => ({ kind: 'close', reason });
