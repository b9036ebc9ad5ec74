import { isOver, tokenProof } from '../../controller/delegation-tokens.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeDelegationToken } from '../../protocol/messages/41-describe-delegation-token.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { ownerParts, principalParts, requesterProblem, tokenSettingsOf } from '../security/token-requests.ts';

/**
 * DescribeDelegationToken 1–3: returns the tokens of the given owners, or all for null. The guard filters the result.
 */
export const describeDelegationTokenHandler = handlerOf(DescribeDelegationToken, (broker, { owners }, call) => {
  const problem = requesterProblem(call.connection.principal);
  if (problem !== ErrorCode.NONE) return { errorCode: problem, tokens: [] };
  const { secretKey } = tokenSettingsOf(broker.config);
  if (secretKey === null) return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokens: [] };
  const asked = owners === null ? null : new Set(owners.map((each) => `${each.principalType}:${each.principalName}`));
  const nowMs = broker.clock.now();
  const tokens = [...broker.image.delegationTokens.all].filter(
    (token) => !isOver(token, nowMs) && (asked === null || asked.has(token.owner)),
  );
  return {
    errorCode: ErrorCode.NONE,
    tokens: tokens.map((token) => ({
      ...ownerParts(token),
      issueTimestamp: token.issueTimestamp,
      expiryTimestamp: token.expirationTimestamp,
      maxTimestamp: token.maxTimestamp,
      tokenId: token.tokenId,
      hmac: tokenProof(secretKey, token.tokenId),
      renewers: token.renewers.map(principalParts),
    })),
  };
});
