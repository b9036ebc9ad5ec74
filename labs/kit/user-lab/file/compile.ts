/**
 * Compiles a user's module to CommonJS that reports its current line. JavaScript and TypeScript are accepted.
 *
 * Invariant: each loop iteration, function body and `await` calls `at`, so an endless loop can be stopped, and a process
 * that hangs has a known line. Every line keeps its number, unless the file has decorators.
 */
import { type AnyNode, type Node, parse } from 'acorn';
import { full } from 'acorn-walk';
import { IMPORT_META, withoutDecorators } from '../../node-runtime/es-module.ts';
import { HOOKS } from '../../node-runtime/sources.ts';
import { transform } from './sucrase.ts';

/** What the compiled code calls. Each returns its last argument, or an equivalent of it. */
export interface Hooks {
  readonly at: (line: number, value?: unknown) => unknown;
  /** An exception leaves a function. A Kafka client would hide it. */
  readonly thrown: (error: unknown) => unknown;
  /** A `catch` clause gets an exception. */
  readonly caught: (line: number, error: unknown) => unknown;
  /** Wraps the handler of a promise's rejection. */
  readonly catching: (line: number, handler: unknown) => unknown;
}

export interface Compiled {
  readonly code: string;
  /** The line of the source for a line of the code. */
  readonly lineOf: (line: number) => number;
}

interface Edit {
  readonly at: number;
  readonly text: string;
  readonly removed?: number;
}

const CATCH = `}catch(error){throw ${HOOKS}.thrown(error)}`;

/** Not in a comment or a string. */
const DECORATOR = /^(?![ \t]*\*)(?:[^'"`/\n]*[ \t({,])?@[\w.]+[(\s]/m;

export const hasDecorators = (source: string): boolean => DECORATOR.test(source) && /\bclass\b/.test(source);

/** @throws SyntaxError with the position in `loc`. */
export function compile(given: string, isTypeScript: boolean): Compiled {
  const source = given.replace(/^#!.*/, '');
  const transforms = isTypeScript ? (['imports', 'typescript'] as const) : (['imports'] as const);
  try {
    const { code } = transform(source, { transforms: [...transforms], disableESTransforms: true });
    return withHooks({ code, lineOf: Number });
  } catch (error) {
    if (!hasDecorators(source)) throw error;
    return withHooks(withoutDecorators(source));
  }
}

function withHooks({ code, lineOf }: Compiled): Compiled {
  const opening: Edit[] = [];
  const closing: Edit[] = [];
  // The walk visits inner nodes first. An outer node opens before them, and closes after them.
  const wrap = ({ start, end }: Node, before: string, after: string): void => {
    opening.unshift({ at: start, text: before });
    closing.push({ at: end, text: after });
  };
  const options = { ecmaVersion: 'latest', sourceType: 'module', locations: true, preserveParens: true } as const;
  full(parse(code, options), (node: AnyNode) => {
    const call = `${HOOKS}.at(${lineOf(node.loc!.start.line)}`;
    switch (node.type) {
      case 'ForStatement':
      case 'ForInStatement':
      case 'ForOfStatement':
      case 'WhileStatement':
      case 'DoWhileStatement':
        return wrap(node.body, `{${call});`, '}');
      case 'TryStatement': {
        const line = node.handler && lineOf(node.handler.loc!.start.line);
        return line && wrap(node.block, '{try', `catch(error){throw ${HOOKS}.caught(${line},error)}}`);
      }
      case 'CallExpression': {
        const { callee, arguments: given } = node;
        const method = callee.type === 'MemberExpression' && !callee.computed && callee.property;
        const name = method && method.type === 'Identifier' && `${method.name} ${given.length}`;
        const handler = name === 'catch 1' || name === 'then 2' ? given.at(-1)! : undefined;
        if (handler === undefined || handler.type === 'SpreadElement') return;
        return wrap(handler, `${HOOKS}.catching(${lineOf(handler.loc!.start.line)},`, ')');
      }
      case 'ThrowStatement':
        // Such a value has no stack.
        if (!/Literal$|^ObjectExpression$/.test(node.argument.type)) return;
        return wrap(node.argument, ` ${call},(`, '))');
      case 'AwaitExpression':
        return wrap(node.argument, ` ${call},(`, '))');
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ArrowFunctionExpression': {
        const { body } = node;
        if (body.type !== 'BlockStatement') return wrap(body, `{${call});try{return(`, `)${CATCH}}`);
        // A block would change the scope of a function declaration.
        if (body.body.length === 0 || body.body.some(({ type }) => type === 'FunctionDeclaration'))
          return void opening.unshift({ at: body.start + 1, text: `${call});` });
        return wrap({ ...body, start: body.start + 1, end: body.end - 1 }, `${call});try{`, CATCH);
      }
      case 'MetaProperty':
        if (node.meta.name === 'import')
          opening.unshift({ at: node.start, text: IMPORT_META, removed: node.end - node.start });
    }
  });
  let [result, copied] = ['', 0];
  for (const { at, text, removed = 0 } of [...closing, ...opening].sort((a, b) => a.at - b.at)) {
    result += code.slice(copied, at) + text;
    copied = at + removed;
  }
  return { code: result + code.slice(copied), lineOf };
}
