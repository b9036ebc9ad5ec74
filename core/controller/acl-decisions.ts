import {
  AclOperation,
  AclPermission,
  CLUSTER_NAME,
  PatternType,
  ResourceType,
  WILDCARD,
} from '../protocol/acl-codes.ts';
import { ErrorCode } from '../protocol/errors.ts';
import type { Acl, Acls } from './acls.ts';
import { ACCEPTED, CHANGES_PER_BATCH_MAX, type Decision, type Outcome, refused } from './decision.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/** Pure decisions about ACLs (KIP-140). Creating an ACL that already exists succeeds without writing a record. */
export interface AclFilter {
  readonly resourceType: number;
  /** Null matches any name. */
  readonly resourceName: string | null;
  readonly patternType: number;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

export interface DeletedAcls extends Outcome {
  readonly removed: readonly Acl[];
}

export function createAcls(rules: Acls, wanted: readonly Acl[], newId: () => string): Decision<readonly Outcome[]> {
  const known = new Set([...rules.byId.values()].map(keyOf));
  const records: NewMetadataRecord[] = [];
  const response = wanted.map((rule): Outcome => {
    const problem = problemOf(rule);
    if (problem !== null) return refused(ErrorCode.INVALID_REQUEST, problem);
    const key = keyOf(rule);
    if (!known.has(key)) {
      known.add(key);
      records.push({ kind: 'accessControlEntry', id: newId(), ...rule });
    }
    return ACCEPTED;
  });
  if (records.length > CHANGES_PER_BATCH_MAX) {
    const tooMany = refused(ErrorCode.POLICY_VIOLATION, 'Unable to perform excessively large batch operation.');
    return { records: [], response: wanted.map(() => tooMany) };
  }
  return { records, response };
}

function problemOf({ resourceType, resourceName, patternType, principal, ...rule }: Acl): string | null {
  if (resourceType === ResourceType.CLUSTER && resourceName !== CLUSTER_NAME) {
    return `The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`;
  }
  if (resourceName === '') return 'Invalid empty resource name';
  if (resourceType === ResourceType.ANY) return 'Invalid resourceType ANY';
  if (patternType === PatternType.ANY) return 'Invalid patternType ANY';
  if (patternType === PatternType.MATCH) return 'Invalid patternType MATCH';
  if (rule.operation === AclOperation.ANY) return 'Invalid operation ANY';
  if (rule.permissionType === AclPermission.ANY) return 'Invalid permissionType ANY';
  if (principal.includes(':')) return null;
  return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`;
}

/** An ACL that matches two filters is reported for both and deleted once. */
export function deleteAcls(rules: Acls, filters: readonly AclFilter[]): Decision<readonly DeletedAcls[]> {
  const ids = new Set<string>();
  const response = filters.map((filter): DeletedAcls => {
    const removed: Acl[] = [];
    for (const [id, rule] of rules.byId) {
      if (!matches(filter, rule)) continue;
      ids.add(id);
      removed.push(rule);
    }
    return { ...ACCEPTED, removed };
  });
  if (ids.size > CHANGES_PER_BATCH_MAX) {
    const problem = `Cannot remove more than ${CHANGES_PER_BATCH_MAX} acls in a single delete operation.`;
    const tooMany = { ...refused(ErrorCode.INVALID_REQUEST, problem), removed: [] };
    return { records: [], response: filters.map(() => tooMany) };
  }
  return { records: [...ids].map((id) => ({ kind: 'removeAccessControlEntry', id })), response };
}

export function matches(filter: AclFilter, rule: Acl): boolean {
  return (
    (filter.resourceType === ResourceType.ANY || filter.resourceType === rule.resourceType) &&
    matchesName(filter, rule) &&
    (filter.principal === null || filter.principal === rule.principal) &&
    (filter.host === null || filter.host === rule.host) &&
    (filter.operation === AclOperation.ANY || filter.operation === rule.operation) &&
    (filter.permissionType === AclPermission.ANY || filter.permissionType === rule.permissionType)
  );
}

/**
 * MATCH finds the ACLs that apply to a resource with that name. The other pattern types compare the patterns
 * themselves.
 */
function matchesName({ patternType, resourceName: name }: AclFilter, rule: Acl): boolean {
  const isMatch = patternType === PatternType.MATCH;
  if (!isMatch && patternType !== PatternType.ANY && patternType !== rule.patternType) return false;
  if (name === null || name === rule.resourceName) return true;
  if (!isMatch) return false;
  return rule.patternType === PatternType.PREFIXED
    ? name.startsWith(rule.resourceName)
    : rule.resourceName === WILDCARD;
}

function keyOf({ resourceType, resourceName, patternType, principal, host, ...rule }: Acl): string {
  return JSON.stringify([
    resourceType,
    patternType,
    rule.operation,
    rule.permissionType,
    resourceName,
    principal,
    host,
  ]);
}
