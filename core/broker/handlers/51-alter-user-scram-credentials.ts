import { AlterUserScramCredentials } from '../../protocol/messages/51-alter-user-scram-credentials.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';

/** AlterUserScramCredentials 0, forwarded to the controller. Sets and deletes SCRAM credentials. */
export const alterUserScramCredentialsHandler = forwardedHandlerOf(AlterUserScramCredentials, async (node, request) => {
  const upsertions = request.upsertions.map((each) => ({
    ...each,
    salt: Buffer.from(each.salt),
    saltedPassword: Buffer.from(each.saltedPassword),
  }));
  return { results: await node.controller.alterScramCredentials(request.deletions, upsertions) };
});
