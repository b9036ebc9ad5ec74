import type { Command } from 'commander';
import type { AclBinding, AclBindingFilter } from '../../client/admin/acls.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { UsageError } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { confirmed } from '../kit/confirm.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { say } from '../kit/output.ts';
import { sayRows } from '../kit/rows.ts';
import { entriesByPattern, patternsOf, principalOf, type RuleFlags } from '../values/acls.ts';

/** `mqlab acls`: the counterpart of kafka-acls. */
interface Flags extends ClientFlags, RuleFlags {
  readonly add?: boolean;
  readonly remove?: boolean;
  readonly principal?: readonly string[];
  readonly force?: boolean;
  readonly json?: boolean;
}

const HEAD = ['RESOURCE-TYPE', 'RESOURCE-NAME', 'PATTERN-TYPE', 'PRINCIPAL', 'HOST', 'OPERATION', 'PERMISSION'];
const CHANGES = ['--add', '--remove'];
const PRINCIPALS = ['--allow-principal', '--deny-principal'];

export function aclsCommand(): Command {
  const role = (flags: string, about: string) =>
    flag(flags, about).with('--allow-principal').not('--operation', '--deny-principal', '--deny-host');
  return command({
    name: 'acls',
    about: 'Add, remove and list ACLs',
    examples: [
      'mqlab acls --bootstrap-server localhost:9092 --add --allow-principal User:alice --producer --topic orders',
      'mqlab acls --bootstrap-server localhost:9092 --list --topic orders',
    ],
    actions: [
      flag('--add', 'Add ACLs'),
      flag('--remove', 'Remove ACLs. Without a principal, remove all ACLs of the resource'),
      flag('--list', 'List the ACLs of the given resources (default: all resources)'),
    ],
    flags: [
      ...serverFlags(),
      refused('--bootstrap-controller <server>', 'use --bootstrap-server; brokers forward requests to the controller'),
      flag('--topic <name>', "Topic resource, or '*' for all topics (repeatable)").many(),
      flag('--group <id>', 'Group resource (repeatable)').many(),
      flag('--transactional-id <id>', 'Transactional ID resource (repeatable)').many(),
      flag('--delegation-token <id>', 'Delegation token resource (repeatable)').many(),
      flag(
        '--user-principal <principal>',
        'User resource, for creating and describing tokens of that user (repeatable)',
      ).many(),
      flag('--cluster', 'The cluster resource'),
      flag(
        '--resource-pattern-type <type>',
        'How resource names match: literal or prefixed. --list and --remove also accept any and match (default: literal)',
      ),
      flag('--allow-principal <principal>', 'Principal to allow, such as User:alice or User:* (repeatable)')
        .many()
        .with(...CHANGES),
      flag('--deny-principal <principal>', 'Principal to deny. Deny takes precedence over allow (repeatable)')
        .many()
        .with(...CHANGES),
      flag('--allow-host <address>', 'IP address that the ACL applies to (repeatable, default: all hosts)')
        .many()
        .with('--allow-principal'),
      flag('--deny-host <address>', 'IP address that the ACL applies to (repeatable, default: all hosts)')
        .many()
        .with('--deny-principal'),
      flag(
        '--operation <name>',
        'Operation, such as Read, Write, Create, Delete, Alter or Describe (repeatable, default: All)',
      )
        .many()
        .with(...PRINCIPALS),
      role('--producer', 'Use the operations that a producer needs on --topic and --transactional-id'),
      role('--consumer', 'Use the operations that a consumer needs on --topic and --group'),
      flag('--idempotent', 'Include IdempotentWrite on the cluster').with('--producer'),
      flag('--principal <principal>', 'List only the ACLs of this principal (repeatable)').many().with('--list'),
      flag('--force', 'Do not prompt for confirmation').with('--remove'),
      jsonFlag('ACL'),
    ],
  }).action((flags: Flags) => {
    const act = flags.add ? add(flags) : flags.remove ? remove(flags) : list(flags);
    return withAdmin('acls', flags, act);
  });
}

type Act = (admin: Admin) => Promise<void>;

function add(flags: Flags): Act {
  const rules = entriesByPattern(flags).flatMap(({ pattern, entries }) => {
    const { patternType } = pattern;
    if (patternType !== 'LITERAL' && patternType !== 'PREFIXED') {
      throw new UsageError(
        `--resource-pattern-type ${flags.resourcePatternType}: --add accepts only literal or prefixed`,
      );
    }
    return entries.map((entry): AclBinding => ({ ...pattern, patternType, ...entry }));
  });
  if (rules.length === 0) throw new UsageError(`--add requires ${PRINCIPALS.join(' or ')}`);
  return async (admin) => {
    const known = new Set<string>();
    for (const rule of rules) for (const each of await admin.describeAcls(rule)) known.add(keyOf(each));
    const missing = rules.filter((rule) => !known.has(keyOf(rule)));
    if (missing.length > 0) await admin.createAcls(missing);
    sayRules(flags, missing, 'No ACLs added: they already exist.', 'Added');
  };
}

function remove(flags: Flags): Act {
  const filters = entriesByPattern(flags).flatMap(({ pattern, entries }): AclBindingFilter[] =>
    entries.length === 0 ? [pattern] : entries.map((entry) => ({ ...pattern, ...entry })),
  );
  return async (admin) => {
    if (!flags.force) {
      const found = await rulesOf(admin, filters);
      if (found.length > 0 && !(await agrees(`Remove ${found.length} ACL${found.length === 1 ? '' : 's'}? (y/n) `)))
        return;
    }
    sayRules(flags, await admin.deleteAcls(filters), 'No ACLs removed: none match.', 'Removed');
  };
}

function list(flags: Flags): Act {
  const patterns: readonly AclBindingFilter[] = patternsOf(flags);
  const principals = flags.principal?.map((each) => principalOf('--principal', each)) ?? [undefined];
  const filters = (patterns.length === 0 ? [{}] : patterns).flatMap((pattern) =>
    principals.map((principal) => (principal === undefined ? pattern : { ...pattern, principal })),
  );
  return async (admin) => sayRules(flags, await rulesOf(admin, filters), 'No ACLs found.');
}

/** Returns each ACL once, even if several filters match it. */
async function rulesOf(admin: Admin, filters: readonly AclBindingFilter[]): Promise<readonly AclBinding[]> {
  const found = new Map<string, AclBinding>();
  for (const filter of filters) for (const rule of await admin.describeAcls(filter)) found.set(keyOf(rule), rule);
  return [...found.values()];
}

async function agrees(question: string): Promise<boolean> {
  if (!process.stdin.isTTY) throw new UsageError('--remove requires --force when stdin is not a terminal');
  return confirmed(question);
}

/** `done` is the verb of the heading, such as "Added". */
function sayRules({ json }: Flags, rules: readonly AclBinding[], empty: string, done?: string): void {
  if (!json && done !== undefined && rules.length > 0)
    say(`${done} ${rules.length} ACL${rules.length === 1 ? '' : 's'}:`);
  const rows = rules.map((each) => [
    each.resourceType,
    each.resourceName,
    each.patternType,
    each.principal,
    each.host,
    each.operation,
    each.permission,
  ]);
  sayRows(
    json,
    HEAD,
    rows.toSorted((a, b) => (keyOfRow(a) < keyOfRow(b) ? -1 : 1)),
    empty,
  );
}

const keyOfRow = (row: readonly string[]): string => row.join('\0');

function keyOf(rule: AclBinding): string {
  return JSON.stringify([
    rule.resourceType,
    rule.resourceName,
    rule.patternType,
    rule.principal,
    rule.host,
    rule.operation,
    rule.permission,
  ]);
}
