/**
 * Cuts a TypeScript or JavaScript module into its statements and properties, each with its comments. Pure.
 *
 * Acorn parses a copy in which spaces replace the types, so its positions are those of the original text.
 */
import { type AnyNode, type Comment, type Program, parse } from 'acorn';
import { LabFileError } from '../../kit/user-lab/file/lab-error.ts';
import { isOfType, lastTokens, type Token, transform } from '../../kit/user-lab/file/sucrase.ts';

/** A statement or a property. */
export interface Item {
  readonly node: AnyNode;
  /** The blank lines and comments above it, and its indentation. */
  readonly before: string;
  /** Without the comma of a property. */
  readonly code: string;
  /** The comment at the end of its last line. */
  readonly after: string;
}

const IMPORT = /^import\b[^'"(.]*(['"]).*?\1(?: with \{.*?\})?/gm;
const TYPE_STATEMENT = /^(?:export|declare|type|interface)$/;
const blank = (text: string, first = ' '): string => first.padEnd(text.length);

export class Source {
  readonly text: string;
  /** An import or the declaration of a type is an empty statement here. */
  readonly program: Program;
  readonly comments: Comment[] = [];
  readonly #tokens: readonly Token[];

  /** @throws LabFileError */
  constructor(text: string) {
    this.text = text;
    try {
      transform(text, { transforms: ['typescript'], disableESTransforms: true });
      this.#tokens = lastTokens().filter(({ start, end }) => start < end);
      this.program = parse(this.#withoutTypes(), {
        ecmaVersion: 'latest',
        sourceType: 'module',
        onComment: this.comments,
      });
    } catch (error) {
      const { message, pos } = error as Error & { readonly pos?: number };
      const line = text.slice(0, pos).split('\n').length;
      throw new LabFileError(`line ${line}: SyntaxError: ${message.replace(/ \(\d+:\d+\)$/, '')}`);
    }
  }

  /** The statements of the module, or the properties of an object. */
  itemsOf(parent: Extract<AnyNode, { type: 'Program' | 'ObjectExpression' }>): Item[] {
    const isObject = parent.type === 'ObjectExpression';
    const nodes: AnyNode[] = isObject ? parent.properties : parent.body;
    let from = isObject ? parent.start + 1 : 0;
    return nodes.map((node, at) => {
      const limit = nodes[at + 1]?.start ?? (isObject ? parent.end - 1 : this.text.length);
      const [last, beforeLast] = this.#tokens.filter(({ end }) => end <= limit).reverse();
      const [after = ''] = /^ *(?:\/\/.*|\/\*.*\*\/$)/.exec(this.text.slice(last!.end, limit).split('\n')[0]!) ?? [];
      const code = this.text.slice(node.start, (this.#textOf(last!) === ',' ? beforeLast! : last!).end);
      const before = this.text.slice(from, node.start);
      from = last!.end + after.length;
      return { node, before, code, after };
    });
  }

  /** The names in an item that can refer to a declaration. They include local variables. */
  namesIn({ node: { start }, code }: Item): string[] {
    return this.#tokens.flatMap((token, at, all) => {
      if (token.start < start || token.end > start + code.length) return [];
      const [previous, next] = [all[at - 1], all[at + 1]].map((each) => (each ? this.#textOf(each) : ''));
      const isProperty = /^\??\.$/.test(previous!) || (/^[{,]$/.test(previous!) && next === ':');
      return isProperty ? [] : this.#textOf(token);
    });
  }

  #textOf({ start, end }: Token): string {
    return this.text.slice(start, end);
  }

  #withoutTypes(): string {
    let code = '';
    for (const [at, token] of this.#tokens.entries()) {
      const [gap, word] = [this.text.slice(code.length, token.start), this.#textOf(token)];
      const isStatement = TYPE_STATEMENT.test(word) && (at === 0 || gap.endsWith('\n'));
      if (!isOfType(token)) code += gap + word;
      else if (isStatement) code += gap + blank(word, ';');
      else code += isOfType(this.#tokens[at - 1]!) ? blank(gap + word) : gap + blank(word);
    }
    code += this.text.slice(code.length);
    for (const { 0: statement, index } of this.text.matchAll(IMPORT)) {
      const end = index + statement.length + (this.text[index + statement.length] === ';' ? 1 : 0);
      code = code.slice(0, index) + blank(code.slice(index, end), ';') + code.slice(end);
    }
    return code;
  }
}
