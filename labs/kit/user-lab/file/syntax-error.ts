/**
 * Locates a syntax error in a user's module.
 *
 * Invariant: in JavaScript, the line is the one that `node --check` reports. Other parsers notice some mistakes on
 * another line, and V8 has no stable API that parses a module. So a rejected file costs one child process.
 */
import { spawnSync } from 'node:child_process';
import { parse } from 'acorn';
import { lastNames, transform } from './sucrase.ts';

interface SyntaxProblem {
  readonly line: number;
  readonly message: string;
}

/** Only Node.js 20 has this spelling of import attributes, and acorn does not. */
const IMPORT_ASSERTION = /\bassert *\{ *type *: *['"]json['"] *\}/g;
const VAGUE = /^(Invalid or )?unexpected /i;

/** Only for a module that has failed to compile. A lab file may have what a module may not, such as a duplicate import. */
export function syntaxProblemOf(source: string, isTypeScript: boolean): SyntaxProblem | undefined {
  let [code, found]: [string, SyntaxProblem?] = [source.replace(IMPORT_ASSERTION, '')];
  try {
    if (isTypeScript) code = transform(code, { transforms: ['typescript'], disableESTransforms: true }).code;
  } catch (error) {
    return misplacedToken(code, (error as { pos: number }).pos) ?? problemIn(error);
  }
  try {
    parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  } catch (error) {
    found = problemIn(error);
  }
  // Acorn accepts syntax that is too new for Node.js.
  const checked = checkWithNode(code);
  if (found === undefined || checked === undefined) return checked ?? found;
  if (!VAGUE.test(checked.message) || VAGUE.test(found.message)) return checked;
  // For example, V8 calls an unterminated template an unexpected end of input.
  return { ...checked, message: found.line < checked.line ? `${found.message} (line ${found.line})` : found.message };
}

/** @param error Of acorn or Sucrase. */
export function problemIn(error: unknown): SyntaxProblem | undefined {
  const { message, loc } = error as Error & { readonly loc?: { readonly line: number } };
  return loc && { line: loc.line, message: message.replace(/ \(\d+:\d+\)$/, '') };
}

/** Sucrase accepts any token where it expects a name, as in `{;`, and fails only later. */
function misplacedToken(code: string, failedAt: number): SyntaxProblem | undefined {
  const token = lastNames().find(({ start }) => start < failedAt && /[,;:=.()[\]{}]/.test(code[start]!));
  if (token === undefined) return undefined;
  const line = code.slice(0, token.start).split('\n').length;
  return { line, message: `Unexpected token '${code.slice(token.start, token.end)}'` };
}

function checkWithNode(input: string): SyntaxProblem | undefined {
  const { stderr } = spawnSync(process.execPath, ['--check', '--input-type=module'], {
    input,
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: '' },
    maxBuffer: Number.POSITIVE_INFINITY,
    windowsHide: true,
  });
  const [, line, message] = /^\[stdin\]:(\d+)$.*^SyntaxError: (.*?)$/ms.exec(stderr ?? '') ?? [];
  return message === undefined ? undefined : { line: Number(line), message };
}
