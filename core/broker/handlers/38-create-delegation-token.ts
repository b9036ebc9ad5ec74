import { tokenProof } from '../../controller/delegation-tokens.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { CreateDelegationToken } from '../../protocol/messages/38-create-delegation-token.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { ownerParts, principalText, requesterProblem, tokenSettingsOf } from '../security/token-requests.ts';

const USER_TYPE = 'User';
const NEVER_MS = -1;

/**
 * CreateDelegationToken 1–3: creates a token for the caller or, since v3, for another user (KIP-373). Error responses
 * also name the owner.
 */
export const createDelegationTokenHandler = forwardedHandlerOf(CreateDelegationToken, async (node, request, call) => {
  const { ownerPrincipalType, ownerPrincipalName, maxLifetimeMs } = request;
  const requester = principalText(call.connection.principal);
  const hasOwner = ownerPrincipalName !== null && ownerPrincipalName !== '';
  const owner = hasOwner ? `${ownerPrincipalType ?? USER_TYPE}:${ownerPrincipalName}` : requester;
  const settings = tokenSettingsOf(node.config);
  const problem = requesterProblem(call.connection.principal);
  const renewers = request.renewers.map(({ principalType, principalName }) => `${principalType}:${principalName}`);
  const { errorCode, token } =
    problem === ErrorCode.NONE
      ? await node.controller.createToken(settings, { owner, requester, renewers, lifetimeMs: maxLifetimeMs })
      : { errorCode: problem, token: null };
  return {
    errorCode,
    ...ownerParts({ owner, requester }),
    issueTimestampMs: token?.issueTimestamp ?? NEVER_MS,
    expiryTimestampMs: token?.expirationTimestamp ?? NEVER_MS,
    maxTimestampMs: token?.maxTimestamp ?? NEVER_MS,
    tokenId: token?.tokenId ?? '',
    hmac: token === null ? Buffer.alloc(0) : tokenProof(settings.secretKey!, token.tokenId),
  };
});
