/**
 * Parses `sasl.jaas.config`: one login module, its control flag, and options.
 *
 *     org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="a secret";
 *
 * Line breaks and Java comments may appear between words. Escapes in quoted values are those of Java's StreamTokenizer.
 *
 * Invariant: an error never quotes the text, because a password may be next to the mistake.
 */
export interface JaasConfig {
  /** The module's class without its package. */
  readonly module: string;
  /** The module's class as it was written. */
  readonly className?: string;
  readonly options: ReadonlyMap<string, string>;
}

type ParsedJaas = { readonly ok: true; readonly config: JaasConfig } | { readonly ok: false; readonly problem: string };

type ParsedJaasFile =
  | { readonly ok: true; readonly sections: ReadonlyMap<string, readonly JaasConfig[]> }
  | { readonly ok: false; readonly problem: string };

const FLAGS = ['required', 'requisite', 'sufficient', 'optional'];
const COMMENT = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/;
const QUOTED = /"((?:[^"\\\r\n]|\\[\s\S])*)"|'((?:[^'\\\r\n]|\\[\s\S])*)'/;
const tokenWith = (marks: string): RegExp =>
  new RegExp(`\\s*(?:${COMMENT.source}|${QUOTED.source}|([${marks}])|((?:[^\\s"'/${marks}]|/(?![/*]))+))`, 'y');
const TOKEN = tokenWith('=;');
const FILE_TOKEN = tokenWith('=;{}');
const EXPECTED = 'MODULE required name="value" …;';

const UNCLOSED = 'a quotation mark is not closed on its line';

const refuse = (problem: string): ParsedJaas => ({ ok: false, problem: `${problem}; expected ${EXPECTED}` });

export function parseJaas(text: string): ParsedJaas {
  const tokens = tokensOf(text, TOKEN);
  return tokens === null ? refuse(UNCLOSED) : entryOf(tokens);
}

/** Parses a JAAS file: sections of the form `NAME { ENTRY; ENTRY; };`. */
export function parseJaasFile(text: string): ParsedJaasFile {
  const tokens = tokensOf(text, FILE_TOKEN);
  if (tokens === null) return { ok: false, problem: UNCLOSED };
  const sections = new Map<string, JaasConfig[]>();
  for (let at = 0; at < tokens.length;) {
    const section = `section ${sections.size + 1}`;
    const end = tokens.findIndex((token, index) => index > at && isMark(token, '}'));
    if (!isMark(tokens[at + 1], '{') || end < 0) return { ok: false, problem: `${section} is not NAME { … };` };
    const entries: JaasConfig[] = [];
    sections.set(tokens[at]!.text, entries);
    for (let start = at + 2, last = start; last < end; last++) {
      if (!isMark(tokens[last], ';') && last < end - 1) continue;
      const parsed = entryOf(tokens.slice(start, last + 1));
      if (!parsed.ok) return { ok: false, problem: `${section}: ${parsed.problem}` };
      entries.push(parsed.config);
      start = last + 1;
    }
    at = end + (isMark(tokens[end + 1], ';') ? 2 : 1);
  }
  return { ok: true, sections };
}

/** The entry as a value of `sasl.jaas.config`. */
export function jaasText({ module, className = module, options }: JaasConfig): string {
  const quoted = (text: string): string =>
    `"${text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n').replace(/\r/g, '\\r')}"`;
  return `${[className, 'required', ...[...options].map(([name, value]) => `${quoted(name)}=${quoted(value)}`)].join(' ')};`;
}

function entryOf(tokens: readonly Token[]): ParsedJaas {
  const [module, flag] = tokens;
  if (module === undefined || module.isMark) return refuse('there is no login module');
  if (flag === undefined || !FLAGS.includes(flag.text.toLowerCase())) {
    return refuse(`the login module must be followed by one of ${FLAGS.join(', ')}`);
  }
  const options = new Map<string, string>();
  let at = 2;
  while (at < tokens.length && !isMark(tokens[at], ';')) {
    const [name, equals, value] = tokens.slice(at, at + 3);
    if (name!.isMark || !isMark(equals, '=') || value === undefined || value.isMark) {
      return refuse(`option ${at < 3 ? 1 : Math.floor((at - 2) / 3) + 1} is not name="value"`);
    }
    options.set(name!.text, value.text);
    at += 3;
  }
  if (at >= tokens.length) return refuse('the semicolon at the end is missing');
  if (at < tokens.length - 1) return refuse('there is more than one login module');
  return { ok: true, config: { module: module.text.replace(/^.*\./, ''), className: module.text, options } };
}

interface Token {
  readonly text: string;
  /** Punctuation outside of quotation marks. */
  readonly isMark: boolean;
}

const isMark = (token: Token | undefined, mark: string): boolean => token?.isMark === true && token.text === mark;

/** Returns null if a quotation mark is not closed. */
function tokensOf(given: string, token: RegExp): Token[] | null {
  const text = given.replace(/\\\r?\n/g, ' ').trim();
  const tokens: Token[] = [];
  token.lastIndex = 0;
  while (token.lastIndex < text.length) {
    const match = token.exec(text);
    if (match === null) return null;
    const [, double, single, mark, word] = match;
    const quoted = double ?? single;
    if (quoted !== undefined) tokens.push({ text: unescaped(quoted), isMark: false });
    else if ((mark ?? word) !== undefined) tokens.push({ text: (mark ?? word)!, isMark: mark !== undefined });
  }
  return tokens;
}

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

function unescaped(text: string): string {
  return text.replace(/\\(?:([0-3][0-7]{2}|[0-7]{1,2})|([\s\S]))/g, (_, octal: string | undefined, letter: string) =>
    octal === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
