import { ErrorCode } from '../../protocol/errors.ts';
import { RenewDelegationToken } from '../../protocol/messages/39-renew-delegation-token.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { principalText, requesterProblem, tokenSettingsOf } from '../security/token-requests.ts';

/** RenewDelegationToken 1–2: allowed for the owner and the renewers. */
export const renewDelegationTokenHandler = forwardedHandlerOf(RenewDelegationToken, async (node, request, call) => {
  const { principal } = call.connection;
  const problem = requesterProblem(principal);
  if (problem !== ErrorCode.NONE) return { errorCode: problem, expiryTimestampMs: -1 };
  const change = {
    proof: Buffer.from(request.hmac),
    requester: principalText(principal),
    periodMs: request.renewPeriodMs,
  };
  const { errorCode, token } = await node.controller.renewToken(tokenSettingsOf(node.config), change);
  return { errorCode, expiryTimestampMs: token?.expirationTimestamp ?? 0 };
});
