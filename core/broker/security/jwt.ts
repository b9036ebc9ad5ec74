/**
 * Validates JSON Web Tokens (RFC 7519) with jose, by the rules of Kafka's BrokerJwtValidator.
 *
 * Invariant: the key decides which algorithms are allowed, never the token. `none` and shared secrets are rejected.
 * Signature verification is loaded on first use. The claim checks are not, because the simulator runs them.
 */
import type { JWK } from 'jose';
import { decodeProtectedHeader } from 'jose/decode/protected_header';
import { decodeJwt } from 'jose/jwt/decode';
import { UnsecuredJWT } from 'jose/jwt/unsecured';

export interface TokenRules {
  readonly subjectClaim: string;
  /** Default: `scope`. */
  readonly scopeClaim?: string;
  /** If empty, a signed token must not name an audience (RFC 7519, section 4.1.3). */
  readonly audiences: readonly string[];
  readonly issuer: string | null;
  readonly clockSkewMs: number;
  /** Present for the unsecured validator, which has other rules for `aud` and `iat`. */
  readonly unsecured?: { readonly requiredScopes: readonly string[] };
}

interface TokenClaims {
  readonly subject: string;
  readonly expiresMs: number;
}

interface Token {
  readonly algorithm: string;
  readonly keyId: string | null;
  readonly claims: Readonly<Record<string, unknown>>;
  readonly signed: Buffer;
  readonly signature: Buffer;
}

/** Why a token is rejected. The message contains no part of the token. */
export class TokenError extends Error {
  /** The status for the client (RFC 7628, section 3.2.2). */
  readonly status: 'invalid_token' | 'insufficient_scope';

  constructor(message: string, status: TokenError['status'] = 'invalid_token') {
    super(message);
    this.name = 'TokenError';
    this.status = status;
  }
}

export function parseToken(text: string): Token {
  const [header, claims] = decoded(text);
  if (header.crit !== undefined) throw new TokenError('it has unsupported critical headers');
  const end = text.lastIndexOf('.');
  return {
    algorithm: typeof header.alg === 'string' ? header.alg : '',
    keyId: typeof header.kid === 'string' ? header.kid : null,
    claims,
    signed: Buffer.from(text.slice(0, end)),
    signature: Buffer.from(text.slice(end + 1), 'base64url'),
  };
}

function decoded(text: string): [header: Record<string, unknown>, claims: Record<string, unknown>] {
  try {
    return [decodeProtectedHeader(text), decodeJwt(text)];
  } catch {
    throw new TokenError('it is not a JSON Web Token');
  }
}

/** `{"alg":"none"}`. jose checks claims without a key only in an unsecured token. */
const UNSECURED_HEADER = 'eyJhbGciOiJub25lIn0';

/** Checks the claims, but not the signature. Throws TokenError. */
export function checkClaims({ claims, signed }: Token, rules: TokenRules, nowMs: number): TokenClaims {
  const { audiences, issuer, clockSkewMs, unsecured } = rules;
  try {
    UnsecuredJWT.decode(`${UNSECURED_HEADER}.${signed.toString().split('.')[1]}.`, {
      currentDate: new Date(nowMs),
      clockTolerance: clockSkewMs / 1000,
      requiredClaims: unsecured === undefined ? ['exp', 'iat'] : ['exp'],
      ...(audiences.length === 0 ? {} : { audience: [...audiences] }),
      ...(issuer === null ? {} : { issuer }),
    });
  } catch (error) {
    throw new TokenError(claimProblem(error as ClaimFailure));
  }
  const claim = claims[rules.subjectClaim];
  const subject = typeof claim === 'string' ? claim.trim() : '';
  if (subject === '') throw new TokenError(`it has no ${rules.subjectClaim} claim`);
  const expiresMs = (claims.exp as number) * 1000;
  const scope = claims[rules.scopeClaim ?? 'scope'];
  const scopes = (Array.isArray(scope) ? scope : typeof scope === 'string' ? [scope] : []).map((each) =>
    `${each}`.trim(),
  );
  if (unsecured === undefined) {
    if (audiences.length === 0 && (claims.aud ?? null) !== null) {
      throw new TokenError('it has an audience, but sasl.oauthbearer.expected.audience is not set');
    }
    if (scopes.includes('') || new Set(scopes).size < scopes.length)
      throw new TokenError('a scope is empty or repeated');
  } else {
    const issuedMs = Number(claims.iat ?? 0) * 1000;
    if (issuedMs > nowMs + clockSkewMs || issuedMs >= expiresMs) throw new TokenError('its iat claim is too late');
    const missing = unsecured.requiredScopes.find((each) => !scopes.includes(each));
    if (missing !== undefined) throw new TokenError(`it lacks the required scope ${missing}`, 'insufficient_scope');
  }
  return { subject, expiresMs };
}

type ClaimFailure = Error & { readonly claim?: string; readonly reason?: string };

function claimProblem({ claim, reason, message }: ClaimFailure): string {
  if (claim === 'aud') return 'its audience does not match sasl.oauthbearer.expected.audience';
  if (claim === 'iss') return 'its issuer does not match sasl.oauthbearer.expected.issuer';
  if (reason === 'missing') return `it has no ${claim} claim`;
  if (reason === 'invalid') return `its ${claim} claim is not a number`;
  return claim === 'exp' ? 'it has expired' : claim === 'nbf' ? 'it is not valid yet' : message;
}

export type KeySet = readonly JWK[];

export function parseKeySet(text: string): KeySet {
  let keys: unknown;
  try {
    ({ keys } = JSON.parse(text) as { keys?: unknown });
  } catch {
    // The parser's message would quote the content.
  }
  if (!Array.isArray(keys)) throw new Error('it is not a JSON Web Key Set');
  return keys.filter((key) => typeof key === 'object' && key !== null);
}

/** False if the key set may be out of date for this token. */
export function hasKeyFor({ keyId }: Token, keys: KeySet): boolean {
  return keys.some((key) => keyId === null || key.kid === keyId);
}

/** Throws TokenError unless one of the keys signed the token. */
export async function checkSignature({ signed, signature }: Token, keys: KeySet): Promise<void> {
  const [{ createLocalJWKSet }, { compactVerify }] = await Promise.all([
    import('jose/jwks/local'),
    import('jose/jws/compact/verify'),
  ]);
  const text = `${signed}.${signature.toString('base64url')}`;
  // One key at a time, because a token without a key id may match several.
  for (const key of keys) {
    try {
      await compactVerify(text, createLocalJWKSet({ keys: [key] }));
      return;
    } catch {
      // The key does not fit the token's header, or did not sign it.
    }
  }
  throw new TokenError('its signature matches no key from the JWKS endpoint');
}
