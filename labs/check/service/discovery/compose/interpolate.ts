/**
 * Compose's interpolation: `$NAME`, `${NAME}`, `$$`, and the operators `-`, `+` and `?`, with or without a colon.
 *
 * Invariant: a problem is returned with the text and not thrown, because it matters only if the text is used.
 */

export interface Value {
  readonly text: string;
  /** The variables that are not set, and that Compose replaces by an empty string. */
  readonly unset: readonly string[];
  /** Why Compose rejects it. It names variables, and quotes no value. */
  readonly error?: string | undefined;
}

export type Variables = (name: string) => Value | undefined;

export function literal(text: string): Value {
  return { text, unset: [] };
}

export function interpolate(template: string, variables: Variables): Value {
  const parts: Value[] = [];
  const start = /\$(?:\$|\{|[A-Za-z_]\w*)/g;
  let at = 0;
  for (let match = start.exec(template); match !== null; match = start.exec(template)) {
    parts.push(literal(template.slice(at, match.index)));
    if (match[0] === '$$') parts.push(literal('$'));
    else if (match[0] !== '${') parts.push(evaluate(match[0].slice(1), variables));
    else {
      const end = closingBrace(template, start.lastIndex);
      parts.push(evaluate(end === -1 ? '' : template.slice(start.lastIndex, end), variables));
      start.lastIndex = end === -1 ? template.length : end + 1;
    }
    at = start.lastIndex;
  }
  return {
    text: parts.map(({ text }) => text).join('') + template.slice(at),
    unset: parts.flatMap(({ unset }) => unset),
    error: parts.find(({ error }) => error)?.error,
  };
}

function closingBrace(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text[at] === '{') depth++;
    else if (text[at] === '}' && --depth === 0) return at;
  }
  return text.includes('}', from) ? text.lastIndexOf('}') : -1;
}

function evaluate(expression: string, variables: Variables): Value {
  const [, name, colon, operator, operand = ''] = /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s.exec(expression) ?? [];
  if (name === undefined) return { ...literal(''), error: 'has an invalid interpolation. Write $$ for a literal $' };
  const found = variables(name);
  const value = colon && found?.text === '' ? undefined : found;
  if (operator === '+') return value === undefined ? literal('') : interpolate(operand, variables);
  if (value !== undefined) return value;
  if (operator === '-') return interpolate(operand, variables);
  return operator === '?' ? { ...literal(''), error: unsetProblem([name]) } : { text: '', unset: [name] };
}

/** The end of a sentence about the value, if it is incomplete or invalid. */
export function problemOf({ error, unset }: Value): string | undefined {
  return error ?? (unset.length === 0 ? undefined : unsetProblem(unset));
}

function unsetProblem(names: readonly string[]): string {
  // After an unescaped $ in a password, the name is a part of that password.
  const shown = [
    ...new Set(names.map((name) => (/^[A-Z_][A-Z\d_]*$|^[a-z]+(_[a-z]+)+$/.test(name) ? name : `${name[0]}…`))),
  ];
  return `needs ${shown.join(', ')}, which neither the environment nor .env sets`;
}
