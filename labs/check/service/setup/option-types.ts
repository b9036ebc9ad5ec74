/**
 * Checks the options against `option-schema.ts`, and words the first problem.
 *
 * Invariant: an error quotes no text value, because any of them can be a password.
 */
import { nearestName } from '@mqlab/core/config/config-definition.ts';
import * as v from 'valibot';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { optionsSchema } from './option-schema.ts';

/** The fields by which valibot's schemas contain others. */
interface Node {
  readonly type: string;
  readonly wrapped?: Node;
  readonly pipe?: readonly Node[];
  readonly options?: readonly Node[];
  readonly entries?: Readonly<Record<string, Node>>;
  readonly item?: Node;
  readonly value?: Node;
}

/** What other tools call a key. */
const SYNONYMS = new Map([
  ['environment', 'env'],
  ['cmd', 'command'],
  ['timeout', 'timeLimit'],
  ['workingDir', 'cwd'],
]);

export function fail(message: string): never {
  throw new CheckSetupError(message);
}

/** @param hasOutput Also allows `out`, `junit` and `json`. */
export function checkTypes(options: ServiceCheck, hasOutput = false): void {
  const schema = optionsSchema(hasOutput);
  let issue: v.GenericIssue | undefined = v.safeParse(schema, options, { abortEarly: true }).issues?.[0];
  if (issue === undefined) return;
  const path: v.IssuePathItem[] = [];
  // In a union, the alternative of the right type has the problem further down.
  for (; issue !== undefined; issue = issue.issues?.find((each) => each.path)) path.push(...(issue.path ?? []));
  const last = path.at(-1) ?? fail('The options must be an object');
  const name = path.map(({ key }) => (typeof key === 'number' ? key + 1 : shownKey(String(key)))).join('.');
  const allowed = schemasAt(schema, path);
  if (allowed.length > 0)
    fail(`Option "${name}": expected ${allowed.map(typeName).join(' or ')}, got ${shownValue(last.value)}`);
  const keys = schemasAt(schema, path.slice(0, -1)).flatMap(({ entries = {} }) => Object.keys(entries));
  const nearest = nearestName(SYNONYMS.get(String(last.key)) ?? String(last.key), keys);
  fail(
    `Unknown option "${name}"${nearest === null ? `; the options are ${keys.join(', ')}` : `. Did you mean "${nearest}"?`}`,
  );
}

function schemasAt(root: Node, path: readonly v.IssuePathItem[]): Node[] {
  const childOf = ({ item, value, entries = {} }: Node, key: unknown): Node | undefined =>
    typeof key === 'number' ? item : (value ?? new Map(Object.entries(entries)).get(String(key)));
  return path.reduce(
    (nodes, { key }) => nodes.flatMap((node) => childOf(node, key) ?? []).flatMap(alternativesOf),
    alternativesOf(root),
  );
}

function alternativesOf(node: Node): Node[] {
  const inner = node.wrapped ? [node.wrapped] : (node.pipe ?? node.options);
  return inner?.flatMap(alternativesOf) ?? (['custom', 'description', 'metadata'].includes(node.type) ? [] : [node]);
}

function typeName({ type, item, entries }: Node): string {
  if (item !== undefined)
    return `list of ${alternativesOf(item)
      .map((each) => (each.entries ? 'objects' : `${each.type}s`))
      .join(' or ')}`;
  if (entries !== undefined) return `an object with ${Object.keys(entries).join(', ')}`;
  return type === 'record' ? 'object' : type === 'boolean' ? 'boolean (true or false)' : type;
}

/** Without a space after the colon, YAML reads the value as a part of the key. */
function shownKey(key: string): string {
  return key.replace(/([:=]).+/s, '$1…');
}

function shownValue(value: unknown): string {
  if (value === null || value === undefined) return 'no value';
  return Array.isArray(value) ? 'a list' : typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
