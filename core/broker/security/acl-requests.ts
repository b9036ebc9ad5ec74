import { AclOperation, AclPermission, PatternType, ResourceType } from '../../protocol/acl-codes.ts';

/** Validation shared by the three ACL APIs. */
const KNOWN = {
  resourceType: new Set<number>(Object.values(ResourceType)),
  patternType: new Set<number>(Object.values(PatternType)),
  operation: new Set<number>(Object.values(AclOperation)),
  permissionType: new Set<number>(Object.values(AclPermission)),
} as const;

/** An unknown enum value violates the protocol. As in Kafka, the request closes the connection. */
export function unknownCodeIn(rules: readonly Readonly<Record<keyof typeof KNOWN, number>>[]): string | null {
  const isUnknown = rules.some((rule) =>
    (Object.keys(KNOWN) as (keyof typeof KNOWN)[]).some((field) => !KNOWN[field].has(rule[field])),
  );
  return isUnknown ? 'the ACL request contains unknown enum values' : null;
}

/** Without an authorizer, nothing is denied and no ACLs are stored. */
export const NO_AUTHORIZER = 'No Authorizer is configured.';
