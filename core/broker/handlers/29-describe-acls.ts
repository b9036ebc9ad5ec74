import { matches } from '../../controller/acl-decisions.ts';
import type { Acl } from '../../controller/acls.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { DescribeAcls } from '../../protocol/messages/29-describe-acls.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';
import { NO_AUTHORIZER, unknownCodeIn } from '../security/acl-requests.ts';

/** DescribeAcls 1–3: returns the ACLs that match a filter, grouped by resource. */
export const describeAclsHandler = nodeHandlerOf(
  DescribeAcls,
  ({ authorizer, image }, request) => {
    if (authorizer === null) {
      return { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage: NO_AUTHORIZER, resources: [] };
    }
    const filter = {
      ...request,
      resourceType: request.resourceTypeFilter,
      resourceName: request.resourceNameFilter,
      patternType: request.patternTypeFilter,
      principal: request.principalFilter,
      host: request.hostFilter,
    };
    const byResource = new Map<string, Acl[]>();
    for (const rule of image.accessRules.byId.values()) {
      if (!matches(filter, rule)) continue;
      const key = `${rule.resourceType}:${rule.patternType}:${rule.resourceName}`;
      const alike = byResource.get(key);
      if (alike === undefined) byResource.set(key, [rule]);
      else alike.push(rule);
    }
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      resources: [...byResource.values()].map((acls) => {
        const { resourceType, resourceName, patternType } = acls[0]!;
        return { resourceType, resourceName, patternType, acls };
      }),
    };
  },
  ({ resourceTypeFilter: resourceType, patternTypeFilter: patternType, operation, permissionType }) =>
    unknownCodeIn([{ resourceType, patternType, operation, permissionType }]),
);
