import { errorResponse } from '../../protocol/error-responses.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeQuorum } from '../../protocol/messages/55-describe-quorum.ts';
import { AddRaftVoter } from '../../protocol/messages/80-add-raft-voter.ts';
import { RemoveRaftVoter } from '../../protocol/messages/81-remove-raft-voter.ts';

/** An operator sends these to find out what is wrong with the quorum, so their errors say it. */
const OF_QUORUM: ReadonlySet<number> = new Set([DescribeQuorum.key, AddRaftVoter.key, RemoveRaftVoter.key]);
const NO_CONTROLLER = 'No active controller responded in time. A majority of the voters must be online.';

/** The error response for a forwarded request that timed out. The request may or may not have been applied. */
export function timeoutResponse(apiKey: number, request: unknown, apiVersion: number): object {
  const response = errorResponse(apiKey, request, apiVersion, ErrorCode.REQUEST_TIMED_OUT);
  return OF_QUORUM.has(apiKey) ? { ...response, errorMessage: NO_CONTROLLER } : response;
}
