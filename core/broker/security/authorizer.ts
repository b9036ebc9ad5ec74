import type { Acls } from '../../controller/acls.ts';
import {
  AclOperation,
  type AclOperationName,
  AclPermission,
  EVERYBODY,
  OPERATIONS_OF,
  PatternType,
  ResourceType,
  type ResourceTypeName,
  WILDCARD,
} from '../../protocol/acl-codes.ts';
import type { KafkaPrincipal } from '../../rpc/principal.ts';
import type { Caller } from '../caller.ts';

/**
 * Authorizes operations by the ACLs in the metadata log, like Kafka's StandardAuthorizer (KIP-801).
 *
 * DENY takes precedence over ALLOW. A resource that has ACLs is closed to principals that they do not allow. For a
 * resource without ACLs, allow.everyone.if.no.acl.found decides. `super.users` and this node's in-process requests are
 * always allowed.
 *
 * Invariant: decisions are cached until the ACLs change, up to `DECISIONS_MAX`.
 */
export type Requester = Pick<Caller, 'principal' | 'remote'>;
export type Resource = Exclude<ResourceTypeName, 'ANY'>;
/** An operation on a resource: `READ TOPIC`. */
export type Need = `${AclOperationName} ${Resource}`;

export interface AuthorizerParts {
  readonly rules: Acls;
  readonly superUsers: ReadonlySet<string>;
  /** allow.everyone.if.no.acl.found */
  readonly isOpenWithoutRules: boolean;
  /** Until the ACLs are loaded, only super users are authorized. */
  readonly isLoaded: () => boolean;
  /** For logging. Called once per cached decision, and on every denial while the ACLs are loading. */
  readonly onDenied: (denial: Denial) => void;
}

export interface Denial {
  readonly principal: string;
  readonly host: string;
  readonly need: Need;
  readonly name: string;
  /** True if a DENY ACL matched, false if no ACL allowed the operation. */
  readonly isByRule: boolean;
}

/**
 * The principal of this node's requests to its own controller. It is compared by identity, so no client can obtain it.
 */
export const THIS_NODE: KafkaPrincipal = { type: 'User', name: 'ANONYMOUS', isByToken: false };

const DECISIONS_MAX = 10_000;
/** Decisions for longer names are not cached, which bounds the cache's size in bytes. */
const KEPT_NAME_MAX = 256;

/** Operations whose ALLOW implies another operation. A DENY implies nothing. */
const IMPLIED_BY: ReadonlyMap<number, ReadonlySet<number>> = new Map<number, ReadonlySet<number>>([
  [
    AclOperation.DESCRIBE,
    new Set([AclOperation.DESCRIBE, AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER]),
  ],
  [AclOperation.DESCRIBE_CONFIGS, new Set([AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS])],
]);

/** A principal and host, with their cached decisions. */
interface Subject {
  readonly principal: string;
  readonly host: string;
  readonly isSuperUser: boolean;
  readonly decisions: Map<Need, Map<string, boolean>>;
}

/** A connection's subject. Valid until the cache is cleared or the connection re-authenticates. */
interface CachedSubject {
  readonly principal: KafkaPrincipal;
  readonly subject: Subject;
  readonly generation: number;
}

export class Authorizer {
  private readonly parts: AuthorizerParts;
  /** By host and principal. */
  private readonly subjects = new Map<string, Subject>();
  private readonly cachedSubjects = new WeakMap<Requester, CachedSubject>();
  private kept = 0;
  /** Incremented when the cache is cleared. */
  private generation = 0;
  private revision = -1;

  constructor(parts: AuthorizerParts) {
    this.parts = parts;
  }

  /** Pass `isAsked` false when filtering a listing. A denial is then not logged. */
  may(requester: Requester, need: Need, name: string, isAsked = true): boolean {
    if (requester.principal === THIS_NODE) return true;
    if (this.revision !== this.parts.rules.revision || this.kept >= DECISIONS_MAX) this.forget();
    const subject = this.subjectOf(requester);
    if (subject.isSuperUser) return true;
    const isLoaded = this.parts.isLoaded();
    const known = isLoaded ? subject.decisions.get(need)?.get(name) : undefined;
    if (known !== undefined) return known;
    const verdict = isLoaded ? this.decide(subject, need, name) : 'unknown';
    const isAllowed = verdict === 'allowed';
    if (isLoaded && name.length <= KEPT_NAME_MAX) this.keep(subject, need, name, isAllowed);
    const { principal, host } = subject;
    if (!isAllowed && isAsked) this.parts.onDenied({ principal, host, need, name, isByRule: verdict === 'denied' });
    return isAllowed;
  }

  private subjectOf(requester: Requester): Subject {
    const { principal, remote } = requester;
    const known = this.cachedSubjects.get(requester);
    if (known?.generation === this.generation && known.principal === principal) return known.subject;
    const text = textOf(principal);
    const host = javaHost(remote.host);
    const key = `${host} ${text}`;
    let subject = this.subjects.get(key);
    if (subject === undefined) {
      const isSuperUser = this.parts.superUsers.has(text);
      this.subjects.set(key, (subject = { principal: text, host, isSuperUser, decisions: new Map() }));
      this.kept++;
    }
    this.cachedSubjects.set(requester, { principal, subject, generation: this.generation });
    return subject;
  }

  private keep({ decisions }: Subject, need: Need, name: string, isAllowed: boolean): void {
    const names = decisions.get(need);
    if (names === undefined) decisions.set(need, new Map([[name, isAllowed]]));
    else names.set(name, isAllowed);
    this.kept++;
  }

  private forget(): void {
    this.subjects.clear();
    this.kept = 0;
    this.generation++;
    this.revision = this.parts.rules.revision;
  }

  /** Whether the operation is allowed on at least one resource of the type. */
  mayWithAny(requester: Requester, need: Need): boolean {
    // A name that no ACL mentions covers super users, wildcards and the default for resources without ACLs.
    if (this.may(requester, need, 'hardcode', false)) return true;
    if (!this.parts.isLoaded()) return false;
    const { principal, host } = this.subjectOf(requester);
    const { operation, resourceType } = codesOf(need);
    const allowed: { readonly name: string; readonly isPrefix: boolean }[] = [];
    const denied = { names: new Set<string>(), prefixes: new Set<string>() };
    for (const rule of this.parts.rules.byId.values()) {
      if (rule.resourceType !== resourceType) continue;
      if (rule.operation !== operation && rule.operation !== AclOperation.ALL) continue;
      if (!isAbout(rule, principal, host)) continue;
      const { resourceName: name } = rule;
      const isPrefix = rule.patternType === PatternType.PREFIXED;
      if (rule.permissionType === AclPermission.ALLOW) allowed.push({ name, isPrefix });
      else if (!isPrefix && name === WILDCARD) return false;
      else (isPrefix ? denied.prefixes : denied.names).add(name);
    }
    return allowed.some(({ name, isPrefix }) => {
      if (!isPrefix && name === WILDCARD) return true;
      if (!isPrefix && denied.names.has(name)) return false;
      return ![...denied.prefixes].some((prefix) => name.startsWith(prefix));
    });
  }

  /** The authorized operations as a bit field. */
  operationsOn(requester: Requester, resource: Resource, name: string): number {
    return OPERATIONS_OF[resource].reduce(
      (bits, operation) =>
        this.may(requester, `${operation} ${resource}`, name, false) ? bits | (1 << AclOperation[operation]) : bits,
      0,
    );
  }

  private decide({ principal, host }: Subject, need: Need, name: string): 'allowed' | 'denied' | 'unknown' {
    const { operation, resourceType } = codesOf(need);
    let hasRules = false;
    let isAllowed = false;
    for (const rule of this.parts.rules.about(resourceType, name)) {
      hasRules = true;
      if (!isAbout(rule, principal, host)) continue;
      const isAllow = rule.permissionType === AclPermission.ALLOW;
      const isSame = rule.operation === operation || rule.operation === AclOperation.ALL;
      if (!isSame && !(isAllow && IMPLIED_BY.get(operation)?.has(rule.operation) === true)) continue;
      if (!isAllow) return 'denied';
      isAllowed = true;
    }
    return isAllowed || (!hasRules && this.parts.isOpenWithoutRules) ? 'allowed' : 'unknown';
  }
}

function codesOf(need: Need): { readonly operation: number; readonly resourceType: number } {
  const [operation, resource] = need.split(' ') as [AclOperationName, Resource];
  return { operation: AclOperation[operation], resourceType: ResourceType[resource] };
}

function isAbout(
  rule: { readonly principal: string; readonly host: string },
  principal: string,
  host: string,
): boolean {
  return (
    (rule.principal === principal || rule.principal === EVERYBODY) && (rule.host === WILDCARD || rule.host === host)
  );
}

export function textOf({ type, name }: KafkaPrincipal): string {
  return `${type}:${name}`;
}

/** Formats an address as Java does, because Kafka's tools put that form into ACLs. IPv6 has all eight groups. */
export function javaHost(host: string): string {
  if (!host.includes(':')) return host;
  const [address = '', zone] = host.split('%');
  const [head = '', tail] = address.split('::');
  const groups = (text: string | undefined): string[] => (text === undefined || text === '' ? [] : text.split(':'));
  const [before, after] = [groups(head), groups(tail)];
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - before.length - after.length);
  const all = [...before, ...Array<string>(zeros).fill('0'), ...after].map((each) => each.replace(/^0+(?=.)/, ''));
  return zone === undefined ? all.join(':') : `${all.join(':')}%${zone}`;
}
