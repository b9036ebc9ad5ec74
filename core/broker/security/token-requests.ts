import type { DelegationToken, TokenSettings } from '../../controller/delegation-tokens.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { ANONYMOUS, type KafkaPrincipal } from '../../rpc/principal.ts';
import type { BrokerConfig } from '../config/broker-config.ts';

/** Helpers shared by the four delegation token APIs. */
export function tokenSettingsOf(config: BrokerConfig): TokenSettings {
  const secretKey = config.text('delegation.token.secret.key');
  return {
    secretKey: secretKey === null || secretKey === '' ? null : secretKey,
    lifetimeMsMax: config.number('delegation.token.max.lifetime.ms'),
    expiryTimeMs: config.number('delegation.token.expiry.time.ms'),
  };
}

/** Token requests require a caller that is authenticated, and not by a token. Returns an error code, or 0. */
export function requesterProblem({ name, isByToken }: KafkaPrincipal): number {
  return isByToken || name === ANONYMOUS.name ? ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED : ErrorCode.NONE;
}

export const principalText = ({ type, name }: Pick<KafkaPrincipal, 'type' | 'name'>): string => `${type}:${name}`;

/** Splits `User:name`. */
export function principalParts(text: string): { readonly principalType: string; readonly principalName: string } {
  const colon = text.indexOf(':');
  return { principalType: text.slice(0, colon), principalName: text.slice(colon + 1) };
}

export function ownerParts({ owner, requester }: Pick<DelegationToken, 'owner' | 'requester'>) {
  const by = principalParts(requester);
  return {
    ...principalParts(owner),
    tokenRequesterPrincipalType: by.principalType,
    tokenRequesterPrincipalName: by.principalName,
  };
}
