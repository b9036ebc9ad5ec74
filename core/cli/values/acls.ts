import type { AclBinding, AclBindingFilter } from '../../client/admin/acls.ts';
import {
  AclOperation,
  type AclOperationName,
  CLUSTER_NAME,
  OPERATIONS_OF,
  type ResourceName,
  WILDCARD,
} from '../../protocol/acl-codes.ts';
import { oneOf, UsageError } from '../../support/usage-error.ts';

/** Converts the flags of kafka-acls to ACL bindings and filters. */
export interface RuleFlags {
  readonly topic?: readonly string[];
  readonly group?: readonly string[];
  readonly transactionalId?: readonly string[];
  readonly delegationToken?: readonly string[];
  readonly userPrincipal?: readonly string[];
  readonly cluster?: boolean;
  readonly resourcePatternType?: string;
  readonly allowPrincipal?: readonly string[];
  readonly denyPrincipal?: readonly string[];
  readonly allowHost?: readonly string[];
  readonly denyHost?: readonly string[];
  readonly operation?: readonly string[];
  readonly producer?: boolean;
  readonly consumer?: boolean;
  readonly idempotent?: boolean;
}

type Operation = AclBinding['operation'];
type Pattern = Required<Pick<AclBindingFilter, 'resourceType' | 'resourceName'>> &
  Pick<AclBindingFilter, 'patternType'>;
/** An access control entry: an ACL without its resource. */
type Entry = Pick<AclBinding, 'principal' | 'host' | 'operation' | 'permission'>;

const PATTERN_TYPES = ['literal', 'prefixed', 'any', 'match'] as const;
const RESOURCE_FLAGS = '--topic, --group, --transactional-id, --delegation-token, --user-principal, --cluster';

/** Returns a filter for each resource in the flags. */
export function patternsOf(flags: RuleFlags): Pattern[] {
  const type = oneOf('--resource-pattern-type', (flags.resourcePatternType ?? 'literal').toLowerCase(), PATTERN_TYPES);
  const patternType = type === 'any' ? undefined : (type.toUpperCase() as NonNullable<Pattern['patternType']>);
  const of = (resourceType: ResourceName, names: readonly string[] = []): Pattern[] =>
    names.map((name) => ({ resourceType, resourceName: name.trim(), patternType }));
  return [
    ...of('TOPIC', flags.topic),
    ...of('GROUP', flags.group),
    ...of('TRANSACTIONAL_ID', flags.transactionalId),
    ...of('DELEGATION_TOKEN', flags.delegationToken),
    ...of(
      'USER',
      flags.userPrincipal?.map((each) => principalOf('--user-principal', each)),
    ),
    ...(flags.cluster || flags.idempotent
      ? [{ resourceType: 'CLUSTER', resourceName: CLUSTER_NAME, patternType: 'LITERAL' } as const]
      : []),
  ];
}

/**
 * Returns each resource with its entries. Without principals there are no entries, and a filter matches all ACLs of the
 * resource.
 */
export function entriesByPattern(
  flags: RuleFlags,
): { readonly pattern: Pattern; readonly entries: readonly Entry[] }[] {
  const patterns = patternsOf(flags);
  if (patterns.length === 0) throw new UsageError(`a resource is required: one of ${RESOURCE_FLAGS}`);
  const named = (flags.operation ?? ['All']).map(operationOf);
  const isRole = flags.producer === true || flags.consumer === true;
  if (isRole && flags.topic === undefined) throw new UsageError('--producer and --consumer require --topic');
  if (flags.consumer && flags.group === undefined) throw new UsageError('--consumer requires --group');
  return patterns.map((pattern) => {
    const { resourceType } = pattern;
    const operations = isRole ? operationsOfRole(flags, resourceType) : named;
    const allowed = OPERATIONS_OF[resourceType];
    const wrong = operations.find((each) => each !== 'ALL' && !allowed.includes(each));
    if (wrong !== undefined) {
      throw new UsageError(
        `--operation ${wrong} does not apply to ${resourceType} resources; expected one of ALL, ${allowed.join(', ')}`,
      );
    }
    return { pattern, entries: entriesOf(flags, operations) };
  });
}

/** Returns the operations that `--producer` and `--consumer` need on a resource type. */
function operationsOfRole({ producer, consumer, idempotent }: RuleFlags, type: ResourceName): readonly Operation[] {
  const needed = new Set<Operation>();
  const add = (isNeeded: boolean | undefined, ...operations: Operation[]): void => {
    if (isNeeded) for (const each of operations) needed.add(each);
  };
  if (type === 'TOPIC') {
    add(producer, 'WRITE', 'DESCRIBE', 'CREATE');
    add(consumer, 'READ', 'DESCRIBE');
  }
  if (type === 'GROUP') add(consumer, 'READ');
  if (type === 'TRANSACTIONAL_ID') add(producer, 'WRITE', 'DESCRIBE');
  if (type === 'CLUSTER') add(idempotent, 'IDEMPOTENT_WRITE');
  if (needed.size > 0) return [...needed];
  const role = producer ? '--producer' : '--consumer';
  throw new UsageError(`${role} does not apply to ${type} resources; use a separate command with --operation`);
}

function entriesOf(flags: RuleFlags, operations: readonly Operation[]): Entry[] {
  const of = (
    permission: AclBinding['permission'],
    principals: readonly string[] = [],
    hosts: readonly string[] = [WILDCARD],
  ): Entry[] => {
    const flag = permission === 'ALLOW' ? '--allow-principal' : '--deny-principal';
    return principals.flatMap((principal) =>
      hosts.flatMap((host) =>
        operations.map((operation) => ({
          principal: principalOf(flag, principal),
          host: host.trim(),
          operation,
          permission,
        })),
      ),
    );
  };
  return [...of('ALLOW', flags.allowPrincipal, flags.allowHost), ...of('DENY', flags.denyPrincipal, flags.denyHost)];
}

export function principalOf(flag: string, text: string): string {
  const principal = text.trim();
  if (/^[^:]+:/.test(principal)) return principal;
  throw new UsageError(`${flag} ${text}: expected TYPE:NAME, such as User:alice`);
}

/** Accepts both `DescribeConfigs` and `DESCRIBE_CONFIGS`. */
function operationOf(text: string): Operation {
  const plain = (name: string): string => name.replaceAll('_', '').toLowerCase();
  const names = (Object.keys(AclOperation) as AclOperationName[]).filter((name) => name !== 'ANY') as Operation[];
  const found = names.find((name) => plain(name) === plain(text.trim()));
  if (found === undefined) throw new UsageError(`--operation ${text}: expected one of ${names.join(', ')}`);
  return found;
}
