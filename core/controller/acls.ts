import { PatternType, WILDCARD } from '../protocol/acl-codes.ts';

/**
 * The cluster's ACLs, indexed by id and by resource. `broker/security/authorizer.ts` evaluates them.
 *
 * Invariant: only `add`, `remove` and `reset` change them. Each increments `revision`, which invalidates cached
 * authorization decisions.
 */
export interface Acl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  /** For example `User:alice`. `User:*` matches all users. */
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

const NONE: readonly Acl[] = [];

export class Acls {
  private readonly rules = new Map<string, Acl>();
  /** By type, pattern type and name. */
  private readonly byPattern = new Map<string, Acl[]>();
  /** The number of prefixed ACLs per prefix length. A name is looked up once per length. */
  private readonly prefixLengths = new Map<number, number>();
  private changes = 0;

  get byId(): ReadonlyMap<string, Acl> {
    return this.rules;
  }

  get revision(): number {
    return this.changes;
  }

  add(id: string, rule: Acl): void {
    this.remove(id);
    this.changes++;
    const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = rule;
    const kept = { resourceType, resourceName, patternType, principal, host, operation, permissionType };
    this.rules.set(id, kept);
    const key = patternKey(resourceType, patternType, resourceName);
    const alike = this.byPattern.get(key);
    if (alike === undefined) this.byPattern.set(key, [kept]);
    else alike.push(kept);
    if (patternType === PatternType.PREFIXED) this.countPrefix(resourceName.length, 1);
  }

  remove(id: string): void {
    const rule = this.rules.get(id);
    if (rule === undefined) return;
    this.changes++;
    this.rules.delete(id);
    const { resourceType, resourceName, patternType } = rule;
    const key = patternKey(resourceType, patternType, resourceName);
    const left = this.byPattern.get(key)!.filter((each) => each !== rule);
    if (left.length === 0) this.byPattern.delete(key);
    else this.byPattern.set(key, left);
    if (patternType === PatternType.PREFIXED) this.countPrefix(resourceName.length, -1);
  }

  reset(): void {
    this.changes++;
    this.rules.clear();
    this.byPattern.clear();
    this.prefixLengths.clear();
  }

  /** The ACLs that apply to a resource: literal, prefixed and wildcard. */
  *about(resourceType: number, name: string): Iterable<Acl> {
    yield* this.alike(resourceType, PatternType.LITERAL, name);
    if (name !== WILDCARD) yield* this.alike(resourceType, PatternType.LITERAL, WILDCARD);
    for (const length of this.prefixLengths.keys()) {
      if (length <= name.length) yield* this.alike(resourceType, PatternType.PREFIXED, name.slice(0, length));
    }
  }

  private alike(resourceType: number, patternType: number, name: string): readonly Acl[] {
    return this.byPattern.get(patternKey(resourceType, patternType, name)) ?? NONE;
  }

  private countPrefix(length: number, by: number): void {
    const count = (this.prefixLengths.get(length) ?? 0) + by;
    if (count === 0) this.prefixLengths.delete(length);
    else this.prefixLengths.set(length, count);
  }
}

function patternKey(resourceType: number, patternType: number, name: string): string {
  return `${resourceType}:${patternType}:${name}`;
}
