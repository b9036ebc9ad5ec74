/**
 * Parses a `.proto` file and its imports with protobufjs.
 *
 * Services and extensions are dropped, because they do not describe records. An import that cannot be found is ignored
 * unless a field needs one of its types: many imports only define options.
 */
import protobuf, { type Enum, type NamespaceBase, type Root, type Type } from 'protobufjs';
import { RegistryError } from '../registry-error.ts';
import { WorkBudget } from '../work-budget.ts';
import { BUILT_IN } from './built-in.ts';
import { parseCostCounter } from './parse-cost.ts';

export interface ProtoFile {
  /** The types of the file and of its imports, resolved. */
  readonly root: Root;
  readonly package: string;
  /** The imports that were found. */
  readonly imports: readonly string[];
  readonly publicImports: readonly string[];
  /** The top-level messages and enums of this file, in their order. */
  readonly types: readonly (Type | Enum)[];
  readonly options: Readonly<Record<string, unknown>>;
  readonly isProto3: boolean;
}

/** Returns the text of an import, or undefined. */
type ReadImport = (name: string) => string | undefined;

const OPTIONS = { keepCase: true };

/** @throws Error for a syntax error, an unknown type or too much work. */
export function parseProto(
  text: string,
  readImport: ReadImport,
  budget: WorkBudget = WorkBudget.forParsing(),
): ProtoFile {
  const root = newRoot();
  const countCost = parseCostCounter(budget);
  const isFound = new Map<string, boolean>();

  function parse(source: string, name?: string): protobuf.IParserResult {
    try {
      countCost(source);
      return protobuf.parse(source, root, OPTIONS);
    } catch (error) {
      if (name === undefined || error instanceof RegistryError) throw error;
      throw new Error(`${name}: ${(error as Error).message}`);
    }
  }

  function load(name: string): boolean {
    if (isFound.has(name)) return isFound.get(name)!;
    // The JSON mapping of the well-known types needs the definitions of protobufjs.
    const wellKnown = Object.hasOwn(protobuf.common, name) ? protobuf.common.get(name) : null;
    const source = wellKnown ? undefined : (readImport(name) ?? BUILT_IN.get(name));
    isFound.set(name, Boolean(wellKnown) || source !== undefined);
    if (wellKnown) root.addJSON(wellKnown.nested!);
    if (source !== undefined) importsOf(parse(source, name)).forEach(load);
    return isFound.get(name)!;
  }

  const parsed = parse(text);
  // Packages span files, so the file's own types and options are taken before its imports are loaded.
  const own = parsed.package ? root.define(parsed.package) : root;
  const [types, options] = [own.nestedArray.filter(isType) as (Type | Enum)[], { ...own.options }];
  const imports = importsOf(parsed).filter(load);
  dropNonRecords(root);
  try {
    qualifyTypeNames(root, budget);
    root.resolveAll();
  } catch (error) {
    if (error instanceof RegistryError) throw error;
    const missing = [...isFound].filter(([, found]) => !found).map(([name]) => name);
    const hint = missing.length === 0 ? '' : `. Imports that were not found: ${missing.join(', ')}`;
    throw new Error(`${(error as Error).message}${hint}`);
  }

  const code = text.replace(/\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g, '');
  return {
    root,
    package: parsed.package ?? '',
    imports,
    publicImports: [...code.matchAll(/\bimport\s+public\s+["']([^"']+)/g)].map((match) => match[1]!),
    types,
    options,
    isProto3: /\bsyntax\s*=\s*["']proto3/.test(code),
  };
}

/** The imports of a file, without loading them. */
export function importNames(text: string): string[] {
  return importsOf(protobuf.parse(text, OPTIONS));
}

/** Whether the file that declares the object uses proto2. protobufjs notes the syntax on its top-level types. */
export function isProto2(object: protobuf.ReflectionObject): boolean {
  return isMessage(object.parent)
    ? isProto2(object.parent)
    : (object as unknown as { _edition: string })._edition === 'proto2';
}

export const isMessage = (object: unknown): object is Type => object instanceof protobuf.Type;
export const isEnum = (object: unknown): object is Enum => object instanceof protobuf.Enum;
const isType = (object: unknown): boolean => isMessage(object) || isEnum(object);

/** protobufjs would look up every unresolved extension again for each message that follows. None is kept. */
function newRoot(): Root {
  const root = new protobuf.Root();
  root.deferred.push = (): number => 0;
  return root;
}

function importsOf({ imports = [], weakImports = [] }: protobuf.IParserResult): string[] {
  return [...imports, ...weakImports];
}

function dropNonRecords(namespace: NamespaceBase): void {
  for (const each of [...namespace.nestedArray]) {
    if (each instanceof protobuf.Service || each instanceof protobuf.Field) namespace.remove(each);
    else if (each instanceof protobuf.Namespace) dropNonRecords(each);
  }
}

/** protoc searches only the enclosing scopes. protobufjs also searches their other members, and can find a namesake. */
function qualifyTypeNames(namespace: NamespaceBase, budget: WorkBudget): void {
  for (const field of isMessage(namespace) ? namespace.fieldsArray : []) {
    if (Object.hasOwn(protobuf.types.basic, field.type)) continue;
    const path = field.type.replace(/^\./, '').split('.');
    let found: unknown;
    let scope: NamespaceBase | null = field.type.startsWith('.') ? namespace.root : namespace;
    for (; scope !== null && !isType(found); scope = scope.parent) {
      budget.spend(path.length);
      found = path.reduce<unknown>((parent, name) => (parent as NamespaceBase | undefined)?.nested?.[name], scope);
    }
    if (!isType(found)) throw new Error(`no such Type or Enum '${field.type}' in ${namespace}`);
    field.type = (found as Type | Enum).fullName;
    // protobufjs lists the values of an enum for each field of that type.
    budget.spend(isEnum(found) ? Object.keys(found.values).length : 0, 4 * field.type.length);
  }
  for (const each of namespace.nestedArray) if (each instanceof protobuf.Namespace) qualifyTypeNames(each, budget);
}
