import { describeScramCredentials } from '../../controller/scram-decisions.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeUserScramCredentials } from '../../protocol/messages/50-describe-user-scram-credentials.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * DescribeUserScramCredentials 0: returns the mechanisms and iteration counts of users. A null or empty list means all
 * users.
 */
export const describeUserScramCredentialsHandler = handlerOf(DescribeUserScramCredentials, (broker, request) => ({
  errorCode: ErrorCode.NONE,
  errorMessage: '',
  results: describeScramCredentials(broker.image.scramCredentials, request.users?.map(({ name }) => name) ?? null).map(
    (each) => ({ ...each, errorMessage: each.errorMessage ?? '' }),
  ),
}));
