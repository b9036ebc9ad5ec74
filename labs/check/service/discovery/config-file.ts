/**
 * Reads and writes the config file of `mqlab check`: YAML, or JSON with comments and trailing commas.
 *
 * Invariant: an error names the file, the line and the cause, and quotes nothing from the file, which has passwords.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { wrapped } from '@mqlab/core/support/wrap.ts';
import { parse } from 'lossless-json';
import { Document, type ErrorCode, isMap, isScalar, parseDocument, Scalar, visit, type YAMLMap } from 'yaml';
import { bare } from '../codecs/json.ts';
import { CheckSetupError } from '../result.ts';
import { readNamedText } from './text-file.ts';

type Fail = (offset: number, cause: string) => never;

const QUOTE_IT = 'a value that starts with a symbol, or contains ": " or " #", must be in quotes';
const CAUSES: Partial<Record<ErrorCode, string>> = {
  BAD_INDENT: 'the indentation does not match, or a bracket is not closed',
  BAD_DQ_ESCAPE: 'a backslash in double quotes must be doubled',
  BLOCK_AS_IMPLICIT_KEY: `the indentation does not match, or ${QUOTE_IT}`,
  DUPLICATE_KEY: 'this option is set twice',
  MISSING_CHAR: 'a quote, bracket, comma or colon is missing',
  MULTILINE_IMPLICIT_KEY: 'expected "name: value", with a space after the colon',
  TAB_AS_INDENT: 'expected spaces as indentation, not a tab',
  MULTIPLE_DOCS: 'expected one document, but --- starts another',
};
/** The values at these paths are text, even if they look like numbers. A path has one key per line. */
const TEXT_PATH =
  /^((services|stubs)\n.*\n|(sequence|setup|topics|accept)\n)?((env|headers?|dependenc(y|ies)|readers?|command|configs)(\n|$)|(topics?|key|id|name|cwd|effect|reason)$|(?<=accept\n)effects$)/;
const MESSAGE_PATH = /^(((sequence|setup)\n)?message|stubs\n.*\nbody)(\n|$)/;
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[-+]?\d+)?$/i;
const JSON_STRING = String.raw`"(?:[^"\\\n]|\\.)*"`;
const COMMENT_COLUMNS = 118;

/**
 * @param flag The flag that named the file, for errors.
 * @throws {CheckSetupError} If the file cannot be read or parsed.
 */
export function readConfig(flag: string, path: string): unknown {
  const { text, fail } = readYamlText(`${flag} ${path}`.trim(), path);
  const isJson = /\.json[c5]?$/i.test(path) || (!/\.ya?ml$/i.test(path) && /^\s*(\{|\/[/*])/.test(text));
  return typed(isJson ? parseJson(text, fail) : parseYaml(text, fail), []);
}

export function causeOf(code: ErrorCode): string {
  return CAUSES[code] ?? QUOTE_IT;
}

/** The text with its indentation repaired, and a function that reports a problem in it. */
export function readYamlText(
  name: string,
  path: string,
  allowsTabs = true,
): { readonly text: string; readonly fail: Fail } {
  let text = readNamedText(name, path);
  const fail: Fail = (offset, cause) => {
    throw new CheckSetupError(`${name}, line ${text.slice(0, offset).split('\n').length}: ${cause}.`);
  };
  if (text.trimStart().startsWith('```')) fail(text.indexOf('`'), 'remove the lines of the Markdown code fence');
  // Text that was copied from a web page often has no-break spaces.
  text = text.replace(/^[ \u00a0]*(?:["\w.-]+:[ \u00a0]+)?/gm, (start) => start.replaceAll('\u00a0', ' '));
  if (!allowsTabs || !/^ *\t/m.test(text)) return { text, fail };
  // YAML does not allow tabs there. Next to spaces, only a certain width lines them up.
  const original = text;
  const repairs = [2, 4, 8].map((width) =>
    original.replace(/^[ \t]+/gm, (indent) => indent.replaceAll('\t', ' '.repeat(width))),
  );
  text = [original, ...repairs].find((each) => parseDocument(each).errors.length === 0) ?? repairs[0]!;
  return { text, fail };
}

/** An unquoted number or boolean. Its place decides whether it is text, and an alias can put it in several places. */
class Unquoted {
  readonly source: string;
  readonly value: unknown;

  constructor(source: string, value: unknown) {
    this.source = source;
    this.value = value;
  }
}

function typed(node: unknown, path: readonly string[]): unknown {
  if (typeof node !== 'object' || node === null || node instanceof Date) return node;
  if (Array.isArray(node)) return node.map((each) => typed(each, path));
  if (!(node instanceof Unquoted))
    return Object.fromEntries(Object.entries(node).map(([key, each]) => [key, typed(each, [...path, key])]));
  const { source, value } = node;
  if (TEXT_PATH.test(path.join('\n'))) return source;
  if (typeof value !== 'number' || String(value) === source) return value;
  // A message keeps the digits of `1.10` and of a 64-bit integer. JSON has no numbers such as `0123` or `+4930123`.
  if (MESSAGE_PATH.test(path.join('\n'))) return JSON_NUMBER.test(source) ? bare(source) : source;
  return /^(0\d+|-?\d{16,})$/.test(source) ? source : value;
}

function parseJson(text: string, fail: Fail): unknown {
  const blank = (all: string, string?: string): string => string ?? all.replace(/[^\n]/g, ' ');
  const plain = text
    .replace(new RegExp(String.raw`(${JSON_STRING})|(?://|#).*|/\*[^]*?\*/`, 'g'), blank)
    .replace(new RegExp(String.raw`(${JSON_STRING})|,(?=\s*[}\]])`, 'g'), blank);
  try {
    // Only for its errors, which have positions.
    JSON.parse(plain);
    return parse(plain, null, {
      parseNumber: (digits) => new Unquoted(digits, Number(digits)),
      onDuplicateKey: ({ newValue }) => newValue,
    });
  } catch (error) {
    if (plain.trim() === '') return fail(0, 'expected a JSON object, but the file is empty');
    // V8 quotes the text instead of giving a position for an unexpected token.
    const [, cause, position] = /^([^"]*?)(?: in JSON)? at position (\d+)/.exec((error as Error).message) ?? [];
    if (cause !== undefined) return fail(Number(position), cause.charAt(0).toLowerCase() + cause.slice(1));
    const valid = new RegExp(String.raw`${JSON_STRING}|-?\d[\d.e+-]*|true|false|null|[\s{}[\]:,]`, 'gi');
    const stray = plain.replace(valid, (token) => ' '.repeat(token.length)).search(/\S/);
    if (stray !== -1) return fail(stray, 'expected a JSON value. Text must be in straight double quotes');
    const missing = plain.search(/[:,[]\s*,|:\s*[}\]]/);
    return missing === -1
      ? fail(plain.trimEnd().length, 'a value or a closing bracket is missing')
      : fail(missing, 'a value is missing');
  }
}

function parseYaml(text: string, fail: Fail): unknown {
  const document = parseDocument(text, { merge: true, logLevel: 'error' });
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) {
    const [offset] = problem.pos;
    const line = text.split('\n')[text.slice(0, offset).split('\n').length - 1]!;
    const hasPlaceholder = /\{[\w.]+\}/.test(line.replace(/"[^"]*"|'[^']*'/g, '')) && problem.code !== 'DUPLICATE_KEY';
    fail(offset, hasPlaceholder ? 'a value with a placeholder in braces must be in quotes' : causeOf(problem.code));
  }
  visit(document, {
    Map(_, map) {
      const source = text.slice(map.range![0], map.range![1]);
      // A formatter turns `{id}` into `{ id }`.
      if (/^\{ *[\w.]+ *\}$/.test(source))
        return Object.assign(new Scalar(source.replaceAll(' ', '')), { anchor: map.anchor });
      if (map.items.some(({ key, value }) => value === null && isScalar(key) && key.type === 'PLAIN'))
        fail(
          map.range![0],
          'in braces, expected "name: value", with a space after the colon. A value with a comma must be in quotes',
        );
      return undefined;
    },
    Alias(_, alias, path) {
      const target = alias.resolve(document) ?? fail(alias.range![0], QUOTE_IT);
      if (path.includes(target)) fail(alias.range![0], 'an alias cannot be inside its own anchor');
    },
    Scalar(role, scalar) {
      if (scalar.type !== 'PLAIN' || scalar.source === undefined) return;
      if (/^[“”„‘’]/.test(scalar.source)) fail(scalar.range![0], 'expected straight quotes, not typographic ones');
      if (!['number', 'boolean'].includes(typeof scalar.value)) return;
      scalar.value = role === 'key' ? scalar.source : new Unquoted(scalar.source, scalar.value);
    },
  });
  if (document.contents === null || (isScalar(document.contents) && document.contents.value === null)) return {};
  if (!isMap(document.contents)) fail(document.contents.range[0], CAUSES.MULTILINE_IMPLICIT_KEY!);
  return attempt(() => document.toJS()) ?? fail(0, 'its aliases cannot be expanded');
}

/**
 * The text of a commented `mqlab.yaml`. An option that is undefined is left out.
 * @param comments By option, such as `topic` or `dependencies.DATABASE_URL`. The empty name is for the file's head.
 */
export function configText(options: Record<string, unknown>, comments: Record<string, string>): string {
  const document = new Document(options, { aliasDuplicateObjects: false });
  const commentOf = (name: string): string | undefined =>
    Object.hasOwn(comments, name)
      ? comments[name]!.split(/\r\n?|\n/)
          .flatMap((line) => wrapped(line, COMMENT_COLUMNS - 2).map((each) => ` ${each}`))
          .join('\n')
      : undefined;
  const annotate = (map: YAMLMap, prefix: string): void => {
    for (const [index, { key, value }] of map.items.entries()) {
      if (!isScalar(key)) continue;
      key.commentBefore = commentOf(`${prefix}${key.value}`);
      key.spaceBefore = prefix === '' && index > 0;
      if (isMap(value)) annotate(value, `${prefix}${key.value}.`);
    }
  };
  if (isMap(document.contents)) annotate(document.contents, '');
  document.commentBefore = commentOf('') ?? null;
  return document.toString({ lineWidth: 0, singleQuote: true });
}
