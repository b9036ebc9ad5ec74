/**
 * Rewrites an Avro schema so that it stands alone and has one spelling.
 *
 * A type from another schema is defined at its first use. Every named type gets its simple name and its namespace, and
 * every reference is a full name. `{"type": "int"}` becomes `"int"`. Other attributes are kept as they are.
 */
import { isJsonObject, type JsonObject } from '../json-values.ts';
import { WorkBudget } from '../work-budget.ts';

const PRIMITIVES = new Set(['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']);
const NAMED = new Set(['record', 'error', 'enum', 'fixed']);
/** What compiling costs. avsc generates functions for each type that is not a reference, and most for a record. */
const STEPS = { use: 15, definition: 30, record: 200 } as const;

/** Finds the definition of a type by its full name. */
type Definitions = (fullName: string) => JsonObject | undefined;

/** @throws Error if a type is not defined, or the result would be too large to compile. */
export function inlineAvro(
  schema: unknown,
  definitions: Definitions,
  budget: WorkBudget = WorkBudget.forParsing(),
): unknown {
  const defined = new Set<string>();
  const imported = new Set<string>();

  function reference(name: string, namespace: string, depth: number): unknown {
    if (PRIMITIVES.has(name)) return name;
    // Java also finds a simple name in the null namespace.
    for (const fullName of [qualify(name, namespace), name]) {
      if (defined.has(fullName)) return fullName.includes('.') || namespace === '' ? fullName : `.${fullName}`;
      const definition = definitions(fullName);
      if (definition === undefined) continue;
      imported.add(fullName);
      return visit(definition, '', true, depth);
    }
    throw new Error(`the type ${qualify(name, namespace)} is not defined`);
  }

  function visit(node: unknown, namespace: string, isImported: boolean, depth: number): unknown {
    budget.checkDepth(depth);
    budget.spend(isJsonObject(node) ? STEPS.definition : STEPS.use, namespace.length);
    if (typeof node === 'string') return reference(node, namespace, depth);
    if (Array.isArray(node)) return node.map((branch) => visit(branch, namespace, isImported, depth + 1));
    if (!isJsonObject(node) || node.type === undefined) throw new Error(`expected a type, got ${JSON.stringify(node)}`);
    const { type } = node;
    if (type === 'array') return { ...node, items: visit(node.items, namespace, isImported, depth + 1) };
    if (type === 'map') return { ...node, values: visit(node.values, namespace, isImported, depth + 1) };
    if (PRIMITIVES.has(type as string)) return Object.keys(node).length === 1 ? type : node;
    if (!NAMED.has(type as string)) return visit(type, namespace, isImported, depth + 1);

    const names = namesOf(node, namespace);
    const fullName = qualify(names.name, names.namespace);
    // Two files may each contain the definition of a shared type.
    if (defined.has(fullName) && (isImported || imported.has(fullName))) return reference(fullName, '', depth);
    const aliases = Array.isArray(node.aliases) ? node.aliases.length : 0;
    budget.spend(Array.isArray(node.fields) ? STEPS.record : 0, (4 + aliases) * fullName.length);
    defined.add(fullName);
    if (isImported) imported.add(fullName);
    if (type === 'enum' || type === 'fixed') return { ...node, ...names };
    if (!Array.isArray(node.fields)) throw new Error(`the record ${fullName} has no array "fields"`);
    const fields = node.fields.map((field: unknown) => {
      if (!isJsonObject(field) || field.type === undefined) {
        throw new Error(`each field of ${fullName} needs a name and a type, got ${JSON.stringify(field)}`);
      }
      return { ...field, type: visit(field.type, names.namespace, isImported, depth + 1) };
    });
    return { ...node, ...names, fields };
  }

  return visit(schema, '', false, 0);
}

/** The named types that the schemas define, at any depth, by full name. The first definition of a name wins. */
export function namedTypes(schemas: readonly unknown[], budget?: WorkBudget): Map<string, JsonObject> {
  const found = new Map<string, JsonObject>();
  function visit(node: unknown, namespace: string): void {
    if (Array.isArray(node)) for (const branch of node) visit(branch, namespace);
    if (!isJsonObject(node)) return;
    if (!NAMED.has(node.type as string) || typeof node.name !== 'string') {
      visit([node.type, node.items, node.values], namespace);
      return;
    }
    const names = namesOf(node, namespace);
    const fullName = qualify(names.name, names.namespace);
    budget?.spend(1, fullName.length);
    if (!found.has(fullName)) found.set(fullName, { ...node, ...names });
    if (Array.isArray(node.fields)) for (const field of node.fields) visit(field?.type, names.namespace);
  }
  visit(schemas, '');
  return found;
}

function namesOf({ type, name, namespace }: JsonObject, enclosing: string): { name: string; namespace: string } {
  if (typeof name !== 'string') throw new Error(`a type of kind ${type} has no name`);
  const dot = name.lastIndexOf('.');
  if (dot >= 0) return { name: name.slice(dot + 1), namespace: name.slice(0, dot) };
  return { name, namespace: typeof namespace === 'string' ? namespace : enclosing };
}

function qualify(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}
