/**
 * Turns a lab file into the two files of its practice task. Pure: it edits the text, and evaluates nothing.
 *
 * Invariant: both files have the exam of `grading.ts`, and nothing that only the other one needs.
 */
import type { AnyNode, ObjectExpression } from 'acorn';
import { full } from 'acorn-walk';
import { LabFileError } from '../../kit/user-lab/file/lab-error.ts';
import { EXAM_FIELDS } from './exam.ts';
import { type Item, Source } from './source.ts';

interface Practice {
  /** A lab file whose only variant, `fix`, has the code of the bug. */
  readonly start: string;
  /** The same with the code of the fix. */
  readonly solution: string;
}

/** A property of the lab or of a variant. Its text is not indented. */
interface Field extends Omit<Item, 'node'> {
  readonly name: string | undefined;
  /** Its properties, if its value is an object literal. */
  readonly fields?: readonly Field[];
}

const HEADER =
  "// The grade uses the task's own records, faults, checks and parameters. Editing them here changes nothing.";
/** What describes a variant, and is not part of its application. */
const REMARKS = ['title', 'like', 'fixes', 'claims', 'expect', 'targets', 'clients'];
/** A later layer adds to these. It replaces any other field. */
const MERGED = ['settings', 'topics', 'programs'];
const TELLING = /\b(?:bug|fix|expect)\b|--set|--sweep/i;
/** In backticks, or with a capital letter. */
const CODE_WORD = /(?<=`)\w+|\w*[A-Z]\w*/g;

const named = (fields: readonly Field[] | undefined, name: string): Field | undefined =>
  fields?.findLast((field) => field.name === name);
const isIn = (names: readonly string[], { name }: Field): boolean => names.includes(name!);

/**
 * @param source A lab file in TypeScript or JavaScript, without the marks of excerpts.
 * @throws LabFileError if it has a syntax error, or lacks `bug` or `fix`.
 */
export function practiceOf(source: string): Practice {
  const file = new Source(source.replace(/\r\n?/g, '\n'));
  const definition = definitionIn(file);
  const lab = fieldsOf(file, definition);
  const [bug, ownFix] = ['bug', 'fix'].map((side) => {
    const layers = [lab, named(lab, 'variants')?.fields].flatMap((fields) => named(fields, side) ?? []);
    if (layers.length === 0)
      throw new LabFileError(`a practice task needs a lab with "bug" and "fix". This one has no "${side}"`);
    return layers;
  });
  const isLikeBug = ownFix!.some(({ fields }) => named(fields, 'like') !== undefined);
  const fix = isLikeBug ? [...bug!, ...ownFix!] : ownFix!;
  const practice = practiceIn(file);
  const exam = [...fix.flatMap(({ fields = [] }) => fields), ...practice].filter((each) => isIn(EXAM_FIELDS, each));
  const shared = merged(
    lab.filter((field) => !isIn(['bug', 'fix', 'variants', 'expect'], field)),
    exam,
  );
  const fileWith = (variant: Field): string =>
    tidied(
      file,
      file.text.slice(0, definition.start) + objectOf([...shared, variant]) + file.text.slice(definition.end),
    );
  const comment = ownFix![0]!.before.trimStart();
  return {
    start: fileWith({ ...variantOf(bug!, practice), before: '\n\n' }),
    solution: fileWith({ ...variantOf(fix, []), before: `\n\n${comment}` }),
  };
}

function definitionIn({ program }: Source): ObjectExpression {
  let found: AnyNode | undefined;
  full(program, (node: AnyNode) => {
    if (node.type === 'CallExpression' && keyOf(node.callee) === 'defineLab') found = node.arguments[0];
    if (node.type === 'ExportDefaultDeclaration') found ??= node.declaration as AnyNode;
  });
  if (found?.type === 'ObjectExpression') return found;
  throw new LabFileError('a practice task needs "export default defineLab({ … })" with "bug" and "fix"');
}

/** The fields of `export const practice`. */
function practiceIn(file: Source): Field[] {
  const [declared] = file.program.body
    .flatMap((node) => (node.type === 'ExportNamedDeclaration' ? (node.declaration ?? []) : []))
    .flatMap((node) => (node.type === 'VariableDeclaration' ? node.declarations : []))
    .filter(({ id }) => keyOf(id) === 'practice');
  if (declared === undefined) return [];
  if (declared.init?.type === 'ObjectExpression') return fieldsOf(file, declared.init);
  throw new LabFileError('"practice" must be an object literal');
}

function keyOf(node: AnyNode): string | undefined {
  return node.type === 'Identifier' ? node.name : node.type === 'Literal' ? String(node.value) : undefined;
}

function fieldsOf(file: Source, object: ObjectExpression): Field[] {
  return file.itemsOf(object).map(({ node, before, code, after }) => {
    const [indent] = /^[ \t]*/.exec(file.text.slice(file.text.lastIndexOf('\n', node.start) + 1))!;
    const unindented = (text: string): string => text.replaceAll(`\n${indent}`, '\n');
    const property = node.type === 'Property' ? node : undefined;
    return {
      name: property && keyOf(property.key),
      fields: property?.value.type === 'ObjectExpression' ? fieldsOf(file, property.value) : undefined,
      before: before.includes('\n') ? unindented(before) : '\n',
      code: property?.shorthand ? `${code}: ${code}` : unindented(code),
      after,
    };
  });
}

function objectOf(fields: readonly Field[]): string {
  const lines = fields.map(({ before, code, after }) => `${before}${code},${after}`).join('');
  return fields.length === 0 ? '{}' : `{\n${lines.trimStart()}`.replace(/\n(?=.)/g, '\n  ').concat('\n}');
}

/** @param isNested The fields are those of a topic or a program, or their list. */
function merged(earlier: readonly Field[], later: readonly Field[], isNested = false): Field[] {
  const fields = [...earlier];
  for (const field of later) {
    const at = fields.findLastIndex(({ name }) => name !== undefined && name === field.name);
    const old = fields[at]?.fields;
    const own = old && field.fields && (isNested || isIn(MERGED, field)) && merged(old, field.fields, true);
    const code = own ? `${field.code.slice(0, field.code.indexOf('{'))}${objectOf(own)}` : field.code;
    fields[at < 0 ? fields.length : at] = { ...field, code, fields: own || field.fields };
  }
  return fields;
}

function renamed(field: Field, name: string): Field {
  return { ...field, name, before: '\n', code: field.code.replace(/(['"]?)\b(?:bug|fix)\b\1/, name), after: '' };
}

/** @param changes Replace the fields of the layers. */
function variantOf(layers: readonly Field[], changes: readonly Field[]): Field {
  const isOwn = (field: Field): boolean => !isIn([...REMARKS, ...EXAM_FIELDS], field);
  const [first, ...others] = layers;
  if (first!.fields === undefined && others.length === 0 && !changes.some(isOwn)) return renamed(first!, 'fix');
  const stated = layers.map((layer) => layer.fields ?? [renamed(layer, 'consumer')]);
  for (const name of MERGED) {
    const parts = stated.flatMap((fields) => named(fields, name) ?? []);
    if (parts.length > 1 && parts.some(({ fields }) => fields === undefined))
      throw new LabFileError(
        `a practice task can combine the "${name}" of two variants only if both are object literals`,
      );
  }
  const fields = [...stated, changes].reduce((all, layer) => merged(all, layer.filter(isOwn)), []);
  return { name: 'fix', before: '', code: `fix: ${objectOf(fields)}`, after: '' };
}

function tidied(original: Source, text: string): string {
  const file = new Source(withoutUnusedCode(new Source(withoutUnusedParameters(original, text))));
  const removed = new Set(declaredIn(original)).difference(new Set(declaredIn(file)));
  // The comments on these suggest other faults and checks.
  const suggesting = file
    .itemsOf(definitionIn(file))
    .filter(({ node }) => node.type === 'Property' && /^(?:faults|checks)$/.test(keyOf(node.key)!));
  const blocks: { start: number; end: number }[] = [];
  for (const { start, end } of file.comments) {
    const last = blocks.at(-1);
    if (last !== undefined && /^\n[ \t]*$/.test(file.text.slice(last.end, start))) last.end = end;
    else blocks.push({ start, end });
  }
  let result = file.text;
  for (const { start, end } of blocks.reverse()) {
    const comment = file.text.slice(start, end);
    const isKept =
      start > file.program.body[0]!.start &&
      !TELLING.test(comment) &&
      !comment.match(CODE_WORD)?.some((word) => removed.has(word)) &&
      !suggesting.some(({ node, before }) => start >= node.start - before.length && end <= node.start);
    if (isKept) continue;
    const isWholeLine = /^[ \t]*\n/.test(result.slice(end));
    result = result.slice(0, start).replace(isWholeLine ? /\n?[ \t]*$/ : /[ \t]*$/, '') + result.slice(end);
  }
  return `${HEADER}\n${result.trim()}\n`;
}

/** The names that a statement declares. It has none if it does anything else. */
function declaredBy({ node, code }: Item): string[] {
  const declaration = node.type === 'ExportNamedDeclaration' ? node.declaration : node;
  if (declaration?.type !== 'VariableDeclaration')
    return (
      /^(?:(?:export|declare|async)\s+)*(?:function|class|type|interface)[\s*]+([\w$]+)/.exec(code)?.slice(1) ?? []
    );
  return declaration.declarations.flatMap(
    ({ id }) => code.slice(id.start - node.start, id.end - node.start).match(/[\w$]+/g) ?? [],
  );
}

const declaredIn = (file: Source): string[] => file.itemsOf(file.program).flatMap(declaredBy);

function withoutUnusedCode(file: Source): string {
  const items = file.itemsOf(file.program);
  const isImport = ({ code }: Item): boolean => /^import\b[^(.]/.test(code);
  const used = new Set(['practiceGoal']);
  const isUsed = (item: Item): boolean =>
    declaredBy(item).length === 0 || declaredBy(item).some((name) => used.has(name));
  for (let size = 0; size < used.size;) {
    size = used.size;
    for (const item of items)
      if (!isImport(item) && isUsed(item)) for (const name of file.namesIn(item)) used.add(name);
  }
  const trimmed = (code: string): string => {
    const [, head, clause, tail] = /^(import\s+(?:type\s+)?)([^'"]*?)(\s*from\s*['"].*)$/s.exec(code) ?? [];
    if (clause === undefined) return code;
    const [, single = '', list = ''] = /^([^{]*)(?:\{(.*)\})?/s.exec(clause)!;
    const [singles, listed] = [single, list].map((names) =>
      names.split(',').flatMap((name) => (used.has(name.trim().split(/\s+/).at(-1)!) ? name.trim() : [])),
    );
    const kept = [...singles!, ...(listed!.length > 0 ? [`{ ${listed!.join(', ')} }`] : [])];
    return kept.length === 0 ? '' : `${head}${kept.join(', ')}${tail}`;
  };
  let result = '';
  /** A statement that follows a removed one takes over the blank line above it. */
  let gap = '';
  for (const item of items) {
    const code = isImport(item) ? trimmed(item.code) : isUsed(item) ? item.code : '';
    if (item.before.startsWith('\n\n')) gap = '\n\n';
    if (code === '') continue;
    result += item.before.replace(/^\n*/, (own) => gap || own) + code + item.after;
    gap = '';
  }
  return result;
}

/** The names that the code reads from any object. */
function readIn({ program }: Source): Set<string | undefined> {
  const names = new Set<string | undefined>();
  full(program, (node: AnyNode) => {
    if (node.type === 'MemberExpression') names.add(keyOf(node.property));
    if (node.type === 'ObjectPattern')
      for (const each of node.properties) names.add('key' in each ? keyOf(each.key) : '');
  });
  return names;
}

/** Removes the parameters that only removed code has read. */
function withoutUnusedParameters(original: Source, text: string): string {
  const file = new Source(withoutUnusedCode(new Source(text)));
  const definition = definitionIn(file);
  const lab = fieldsOf(file, definition);
  const parameters = named(lab, 'parameters');
  // Such as `settings: (parameters) => parameters`, which reads them all.
  const passesAll = [lab, named(lab, 'fix')?.fields].some((fields) =>
    /(?:=>|return)\s*\w+\s*(?:;|\}|$)|\.\.\./.test(named(fields, 'settings')?.code ?? ''),
  );
  const unused = readIn(original).difference(readIn(file));
  const kept = parameters?.fields?.filter(({ name }) => passesAll || !unused.has(name));
  if (kept === undefined) return file.text;
  const fields = lab.flatMap((field) =>
    field !== parameters ? field : kept.length === 0 ? [] : { ...field, code: `parameters: ${objectOf(kept)}` },
  );
  return file.text.slice(0, definition.start) + objectOf(fields) + file.text.slice(definition.end);
}
