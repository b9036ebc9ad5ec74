import { ErrorCode } from '../../protocol/errors.ts';
import { ExpireDelegationToken } from '../../protocol/messages/40-expire-delegation-token.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { principalText, requesterProblem, tokenSettingsOf } from '../security/token-requests.ts';

/**
 * ExpireDelegationToken 1–2: allowed for the owner and the renewers. A negative period expires the token immediately.
 */
export const expireDelegationTokenHandler = forwardedHandlerOf(ExpireDelegationToken, async (node, request, call) => {
  const { principal } = call.connection;
  const problem = requesterProblem(principal);
  if (problem !== ErrorCode.NONE) return { errorCode: problem, expiryTimestampMs: -1 };
  const { hmac, expiryTimePeriodMs: periodMs } = request;
  const change = { proof: Buffer.from(hmac), requester: principalText(principal), periodMs };
  const { errorCode, token } = await node.controller.expireToken(tokenSettingsOf(node.config), change);
  const endedMs = errorCode === ErrorCode.NONE ? node.clock.now() : 0;
  return { errorCode, expiryTimestampMs: token?.expirationTimestamp ?? endedMs };
});
