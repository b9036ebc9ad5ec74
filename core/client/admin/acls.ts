import {
  AclOperation,
  type AclOperationName,
  AclPermission,
  nameOfCode,
  PatternType,
  type ResourceName,
  ResourceType,
} from '../../protocol/acl-codes.ts';
import { DescribeAcls } from '../../protocol/messages/29-describe-acls.ts';
import { CreateAcls } from '../../protocol/messages/30-create-acls.ts';
import { DeleteAcls } from '../../protocol/messages/31-delete-acls.ts';
import type { AdminCalls } from './admin-calls.ts';

/** An ACL: allows or denies a principal an operation on a resource (KIP-140). */
export interface AclBinding {
  readonly resourceType: ResourceName;
  /** `*` with LITERAL matches all resources of the type. The CLUSTER resource is named `kafka-cluster`. */
  readonly resourceName: string;
  readonly patternType: 'LITERAL' | 'PREFIXED';
  /** For example `User:alice`. `User:*` matches every user. */
  readonly principal: string;
  /** An IP address, or `*` for all hosts. */
  readonly host: string;
  readonly operation: Exclude<AclOperationName, 'ANY'>;
  readonly permission: 'ALLOW' | 'DENY';
}

/** Selects ACLs. An omitted field matches any value. MATCH finds all ACLs that apply to the named resource. */
export interface AclBindingFilter extends Partial<Omit<AclBinding, 'patternType'>> {
  readonly patternType?: 'LITERAL' | 'PREFIXED' | 'MATCH';
}

export function describeAcls(calls: AdminCalls, filter: AclBindingFilter): Promise<readonly AclBinding[]> {
  return calls.retrying('describe ACLs', async () => {
    const response = await calls.atAny(DescribeAcls, filterCodes(filter));
    calls.check(response.errorCode, 'ACLs', response.errorMessage);
    return response.resources.flatMap(({ acls, ...resource }) => acls.map((each) => ruleOf({ ...resource, ...each })));
  });
}

/** ACLs that already exist are unchanged. */
export async function createAcls(calls: AdminCalls, rules: readonly AclBinding[]): Promise<void> {
  const creations = rules.map(({ patternType, permission, ...rule }) => ({
    ...rule,
    resourceType: ResourceType[rule.resourceType],
    resourcePatternType: PatternType[patternType],
    operation: AclOperation[rule.operation],
    permissionType: AclPermission[permission],
  }));
  await calls.retrying('create ACLs', async () => {
    const { results } = await calls.atController(CreateAcls, { creations });
    for (const each of results) calls.check(each.errorCode, 'ACL', each.errorMessage);
  });
}

/** Deletes the ACLs that match any filter, and returns them. */
export function deleteAcls(calls: AdminCalls, filters: readonly AclBindingFilter[]): Promise<readonly AclBinding[]> {
  return calls.retrying('delete ACLs', async () => {
    const { filterResults } = await calls.atController(DeleteAcls, { filters: filters.map(filterCodes) });
    for (const each of filterResults) calls.check(each.errorCode, 'ACLs', each.errorMessage);
    return filterResults.flatMap(({ matchingAcls }) => matchingAcls.map(ruleOf));
  });
}

function filterCodes({ resourceType, patternType, operation, permission, ...filter }: AclBindingFilter) {
  return {
    resourceTypeFilter: ResourceType[resourceType ?? 'ANY'],
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: PatternType[patternType ?? 'ANY'],
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: AclOperation[operation ?? 'ANY'],
    permissionType: AclPermission[permission ?? 'ANY'],
  };
}

interface RuleCodes {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

function ruleOf({ resourceType, patternType, operation, permissionType, ...rule }: RuleCodes): AclBinding {
  return {
    resourceType: nameOfCode(ResourceType, resourceType) as AclBinding['resourceType'],
    resourceName: rule.resourceName,
    patternType: nameOfCode(PatternType, patternType) as AclBinding['patternType'],
    principal: rule.principal,
    host: rule.host,
    operation: nameOfCode(AclOperation, operation) as AclBinding['operation'],
    permission: nameOfCode(AclPermission, permissionType) as AclBinding['permission'],
  };
}
