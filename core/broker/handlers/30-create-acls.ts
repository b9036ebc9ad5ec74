import { ErrorCode } from '../../protocol/errors.ts';
import { CreateAcls } from '../../protocol/messages/30-create-acls.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { NO_AUTHORIZER, unknownCodeIn } from '../security/acl-requests.ts';

/** CreateAcls 1–3, forwarded to the controller. Each ACL is accepted or rejected individually. */
export const createAclsHandler = forwardedHandlerOf(
  CreateAcls,
  async ({ authorizer, controller }, { creations }) => {
    if (authorizer === null) {
      const disabled = { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage: NO_AUTHORIZER };
      return { results: creations.map(() => disabled) };
    }
    const rules = creations.map(({ resourcePatternType, ...rule }) => ({ ...rule, patternType: resourcePatternType }));
    return { results: await controller.createAccessRules(rules) };
  },
  ({ creations }) => unknownCodeIn(creations.map((each) => ({ ...each, patternType: each.resourcePatternType }))),
);
