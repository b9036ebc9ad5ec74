import { ErrorCode } from '../../protocol/errors.ts';
import { CreateDelegationToken } from '../../protocol/messages/38-create-delegation-token.ts';
import { RenewDelegationToken } from '../../protocol/messages/39-renew-delegation-token.ts';
import { ExpireDelegationToken } from '../../protocol/messages/40-expire-delegation-token.ts';
import { DescribeDelegationToken } from '../../protocol/messages/41-describe-delegation-token.ts';
import { ANONYMOUS, type KafkaPrincipal } from '../../rpc/principal.ts';
import { textOf } from '../security/authorizer.ts';
import { changed, type Guard, guardOf, openGuardOf } from './guard.ts';

/** Authorization of the delegation token APIs (KIP-373). Users need no ACL for their own tokens. */
export const TOKEN_GUARDS: readonly Guard[] = [
  guardOf(
    CreateDelegationToken,
    ['CREATE_TOKENS USER'],
    (access, request, next, { connection: { principal } }) => {
      const { ownerPrincipalType, ownerPrincipalName } = request;
      const isForSelf = ownerPrincipalName === null || ownerPrincipalName === '';
      const owner = isForSelf ? textOf(principal) : `${ownerPrincipalType}:${ownerPrincipalName}`;
      // Anonymous and token-authenticated callers cannot get tokens. The handler returns that error.
      const hasNone = principal.isByToken || textOf(principal) === textOf(ANONYMOUS);
      if (hasNone || owner === textOf(principal) || access.may('CREATE_TOKENS USER', owner)) return next(request);
      return {
        errorCode: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
        principalType: ownerPrincipalType ?? '',
        principalName: ownerPrincipalName ?? '',
        tokenRequesterPrincipalType: principal.type,
        tokenRequesterPrincipalName: principal.name,
        issueTimestampMs: -1,
        expiryTimestampMs: -1,
        maxTimestampMs: -1,
      };
    },
    'for another user',
  ),

  openGuardOf(RenewDelegationToken, 'only the owner or a renewer of the token'),
  openGuardOf(ExpireDelegationToken, 'only the owner or a renewer of the token'),

  guardOf(
    DescribeDelegationToken,
    ['DESCRIBE DELEGATION_TOKEN', 'DESCRIBE_TOKENS USER'],
    (access, request, next, { connection: { principal } }) =>
      changed(next(request), ({ tokens, ...rest }) => ({
        ...rest,
        tokens: tokens.filter((token) => {
          const own = [
            { type: token.principalType, name: token.principalName },
            { type: token.tokenRequesterPrincipalType ?? '', name: token.tokenRequesterPrincipalName ?? '' },
            ...token.renewers.map(({ principalType, principalName }) => ({ type: principalType, name: principalName })),
          ];
          return (
            own.some((each) => isSame(each, principal)) ||
            access.may('DESCRIBE DELEGATION_TOKEN', token.tokenId, false) ||
            access.may('DESCRIBE_TOKENS USER', `${token.principalType}:${token.principalName}`, false)
          );
        }),
      })),
    'either one, for tokens of other users',
  ),
];

function isSame(a: Pick<KafkaPrincipal, 'type' | 'name'>, b: KafkaPrincipal): boolean {
  return a.type === b.type && a.name === b.name;
}
