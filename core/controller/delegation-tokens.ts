import { ErrorCode } from '../protocol/errors.ts';
import { hmacOf, isSameSecret } from '../security/hmac.ts';
import { SCRAM_SHA_512 } from '../security/scram.ts';
import type { Decision } from './decision.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/**
 * Delegation tokens (KIP-48) and the pure decisions about them. A token lets its holder act as the owner for a limited
 * time.
 *
 * Invariant: only `replay` and `remove` change the tokens. The secret (`hmac`) is derived from the token id and
 * delegation.token.secret.key, and is never stored. Expired tokens are deleted with the next decision.
 */
export interface DelegationToken {
  readonly tokenId: string;
  /** All principals have the form `User:name`. */
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  readonly issueTimestamp: number;
  readonly maxTimestamp: number;
  readonly expirationTimestamp: number;
}

export interface TokenSettings {
  /** delegation.token.secret.key. Null disables tokens. */
  readonly secretKey: string | null;
  readonly lifetimeMsMax: number;
  readonly expiryTimeMs: number;
}

export class DelegationTokens {
  private readonly byId = new Map<string, DelegationToken>();

  get all(): Iterable<DelegationToken> {
    return this.byId.values();
  }

  of(tokenId: string): DelegationToken | null {
    return this.byId.get(tokenId) ?? null;
  }

  replay({ tokenId, owner, requester, renewers, issueTimestamp, maxTimestamp, expirationTimestamp }: DelegationToken) {
    const times = { issueTimestamp, maxTimestamp, expirationTimestamp };
    this.byId.set(tokenId, { tokenId, owner, requester, renewers, ...times });
  }

  remove(tokenId: string): void {
    this.byId.delete(tokenId);
  }

  reset(): void {
    this.byId.clear();
  }
}

export function tokenProof(secretKey: string, tokenId: string): Buffer {
  return hmacOf(SCRAM_SHA_512, Buffer.from(secretKey), tokenId);
}

export const isOver = ({ expirationTimestamp, maxTimestamp }: DelegationToken, nowMs: number): boolean =>
  Math.min(expirationTimestamp, maxTimestamp) < nowMs;

export interface TokenToCreate {
  readonly owner: string;
  readonly requester: string;
  readonly renewers: readonly string[];
  /** 0 or less requests the maximum. */
  readonly lifetimeMs: number;
}

export interface TokenOutcome {
  readonly errorCode: number;
  readonly token: DelegationToken | null;
}

const USER = 'User:';
const refused = (errorCode: number): Decision<TokenOutcome> => ({ records: [], response: { errorCode, token: null } });

export function createToken(
  tokens: DelegationTokens,
  settings: TokenSettings,
  wish: TokenToCreate,
  { tokenId, nowMs }: { readonly tokenId: string; readonly nowMs: number },
): Decision<TokenOutcome> {
  if (settings.secretKey === null) return refused(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  if (!wish.renewers.every((each) => each.startsWith(USER))) return refused(ErrorCode.INVALID_PRINCIPAL_TYPE);
  const { owner, requester, renewers } = wish;
  const maxTimestamp = nowMs + shorter(settings.lifetimeMsMax, wish.lifetimeMs);
  const expirationTimestamp = Math.min(maxTimestamp, nowMs + settings.expiryTimeMs);
  const token = { tokenId, owner, requester, renewers, issueTimestamp: nowMs, maxTimestamp, expirationTimestamp };
  return kept(tokens, token, nowMs);
}

/** Extends the token's expiry time. */
export function renewToken(
  tokens: DelegationTokens,
  settings: TokenSettings,
  { proof, requester, periodMs }: TokenChange,
  nowMs: number,
): Decision<TokenOutcome> {
  const found = foundToken(tokens, settings, proof, requester, nowMs);
  if (typeof found === 'number') return refused(found);
  const endMs = nowMs + shorter(settings.expiryTimeMs, periodMs);
  return kept(tokens, { ...found, expirationTimestamp: Math.min(found.maxTimestamp, endMs) }, nowMs);
}

export interface TokenChange {
  readonly proof: Uint8Array;
  /** Must be the owner or a renewer. */
  readonly requester: string;
  readonly periodMs: number;
}

/** Sets the expiry time. A negative period deletes the token, and the response then has none. */
export function expireToken(
  tokens: DelegationTokens,
  settings: TokenSettings,
  { proof, requester, periodMs }: TokenChange,
  nowMs: number,
): Decision<TokenOutcome> {
  const found = foundToken(tokens, settings, proof, requester, nowMs);
  if (typeof found === 'number') return refused(found);
  if (periodMs >= 0) {
    return kept(tokens, { ...found, expirationTimestamp: Math.min(found.maxTimestamp, nowMs + periodMs) }, nowMs);
  }
  const { tokenId } = found;
  return {
    records: [{ kind: 'removeDelegationToken', tokenId }],
    response: { errorCode: ErrorCode.NONE, token: null },
  };
}

const shorter = (most: number, wanted: number): number => (wanted > 0 ? Math.min(most, wanted) : most);

/** Returns the token or an error code. */
function foundToken(
  tokens: DelegationTokens,
  { secretKey }: TokenSettings,
  proof: Uint8Array,
  requester: string,
  nowMs: number,
): DelegationToken | number {
  if (secretKey === null) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
  const token = [...tokens.all].find(({ tokenId }) => isSameSecret(tokenProof(secretKey, tokenId), proof));
  if (token === undefined) return ErrorCode.DELEGATION_TOKEN_NOT_FOUND;
  if (isOver(token, nowMs)) return ErrorCode.DELEGATION_TOKEN_EXPIRED;
  const isAllowed = token.owner === requester || token.renewers.includes(requester);
  return isAllowed ? token : ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH;
}

function kept(tokens: DelegationTokens, token: DelegationToken, nowMs: number): Decision<TokenOutcome> {
  const over = [...tokens.all].filter((each) => each.tokenId !== token.tokenId && isOver(each, nowMs));
  const removals = over.map(({ tokenId }): NewMetadataRecord => ({ kind: 'removeDelegationToken', tokenId }));
  return {
    records: [...removals, { kind: 'delegationToken', ...token }],
    response: { errorCode: ErrorCode.NONE, token },
  };
}
