import { AclOperation, AclPermission, PatternType, ResourceType } from '../../protocol/acl-codes.ts';

/** What the three APIs of access rules have in common. */
const KNOWN = {
  resourceType: new Set<number>(Object.values(ResourceType)),
  patternType: new Set<number>(Object.values(PatternType)),
  operation: new Set<number>(Object.values(AclOperation)),
  permissionType: new Set<number>(Object.values(AclPermission)),
} as const;

/** A code that nobody knows breaks the protocol: such a request ends its connection, as in Kafka. */
export function unknownCodeIn(rules: readonly Readonly<Record<keyof typeof KNOWN, number>>[]): string | null {
  const isUnknown = rules.some((rule) =>
    (Object.keys(KNOWN) as (keyof typeof KNOWN)[]).some((field) => !KNOWN[field].has(rule[field])),
  );
  return isUnknown ? 'the ACL request contains unknown enum values' : null;
}

/** Without an authorizer nothing is denied, and no rules are kept. */
export const NO_AUTHORIZER = 'No Authorizer is configured.';
