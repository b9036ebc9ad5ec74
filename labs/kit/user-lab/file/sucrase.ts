/**
 * Sucrase, and the state of its parser, which has no public API and no declarations.
 *
 * Invariant: everything comes from the CommonJS build. For `sucrase`, the bundler takes another one with its own state.
 */
import type * as Sucrase from 'sucrase';
// @ts-expect-error
import sucrase from 'sucrase/dist/index.js';
// @ts-expect-error
import tokenizer from 'sucrase/dist/parser/tokenizer/types.js';
// @ts-expect-error
import parser from 'sucrase/dist/parser/traverser/base.js';

export interface Token {
  readonly type: number;
  readonly isType: boolean;
  readonly start: number;
  readonly end: number;
}

export const { transform }: typeof Sucrase = sucrase;

/** The tokens that the last `transform` read, even if it failed. */
export function lastTokens(): readonly Token[] {
  // The bundler would look for `parser.state` among the exports that exist before the first parse.
  return Reflect.get(parser, 'state').tokens;
}

/** The transform of TypeScript removes it. */
export const isOfType = ({ type, isType }: Token): boolean => isType || type === tokenizer.TokenType.nonNullAssertion;

export const lastNames = (): Token[] => lastTokens().filter(({ type }) => type === tokenizer.TokenType.name);
