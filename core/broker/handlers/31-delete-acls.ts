import { ErrorCode } from '../../protocol/errors.ts';
import { DeleteAcls } from '../../protocol/messages/31-delete-acls.ts';
import { forwardedHandlerOf } from '../dispatch/handler.ts';
import { NO_AUTHORIZER, unknownCodeIn } from '../security/acl-requests.ts';

/** DeleteAcls 1–3, forwarded to the controller. Deletes and returns the ACLs that match each filter. */
export const deleteAclsHandler = forwardedHandlerOf(
  DeleteAcls,
  async ({ authorizer, controller }, request) => {
    if (authorizer === null) {
      const disabled = { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage: NO_AUTHORIZER, matchingAcls: [] };
      return { filterResults: request.filters.map(() => disabled) };
    }
    const filters = request.filters.map((filter) => ({
      resourceType: filter.resourceTypeFilter,
      resourceName: filter.resourceNameFilter,
      patternType: filter.patternTypeFilter,
      principal: filter.principalFilter,
      host: filter.hostFilter,
      operation: filter.operation,
      permissionType: filter.permissionType,
    }));
    const deleted = await controller.deleteAccessRules(filters);
    return {
      filterResults: deleted.map(({ removed, ...outcome }) => ({
        ...outcome,
        matchingAcls: removed.map((rule) => ({ errorCode: ErrorCode.NONE, errorMessage: null, ...rule })),
      })),
    };
  },
  ({ filters }) =>
    unknownCodeIn(
      filters.map((each) => ({
        ...each,
        resourceType: each.resourceTypeFilter,
        patternType: each.patternTypeFilter,
      })),
    ),
);
