/** Splits one layer of a message into named values: JSON, XML, a form, printed objects, or `Name: value` lines. */
import querystring from 'node:querystring';
import { attempt } from '@mqlab/core/support/errors.ts';
import { type Literal, literalsIn, PATH_LENGTH_MAX } from '../text/literals.ts';
import type { Span } from './words.ts';

export interface Value extends Omit<Literal, 'start'> {
  /** Without its escapes. */
  readonly text: string;
  /** Where a part of `text` is written in the enclosing text. It never splits an escape. */
  locate(span: Span): Span;
}

interface Layer {
  readonly values: readonly Value[];
  /** The text has only syntax between its values. */
  readonly isComplete: boolean;
}

type Escapes = readonly [pattern: RegExp, decode: (written: string) => string];

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
const BACKSLASH: Escapes = [/\\u[\da-f]{4}|\\./gi, (each) => attempt(() => JSON.parse(`"${each}"`)) ?? each[1]!];
const PERCENT: Escapes = [/%[c-f][\da-f](%[89ab][\da-f])+|%[\da-f]{2}/gi, (each) => querystring.unescape(each)];
const ENTITY: Escapes = [
  /&(amp|lt|gt|quot|apos|#\d+|#x[\da-fA-F]+);/g,
  (each) => ENTITIES[each.slice(1, -1)] ?? String.fromCharCode(Number(`0${each.slice(2, -1)}`)),
];
/** As `--capture` saves a binary body. */
const OCTAL: Escapes = [/\\0[0-7]{3}/g, (each) => String.fromCharCode(Number.parseInt(each.slice(1), 8))];

const XML_TOKEN = /<!\[CDATA\[(.*?)(?:\]\]>|$)|<(\/?)([\w.:-]+)(\s[^<>]*|\/)?>|([^<\s](?:[^<]*[^<\s])?)/dgs;
const ATTRIBUTE = /\s([\w.:-]+)\s*=\s*(["'])(.*?)\2/dgs;
const FORM = /^[\w.%[\]-]+=[^&\s]*(&[\w.%[\]-]+=[^&\s]*)+$/;
const FORM_FIELD = /(?<=^|&)([^=]+)=([^&]+)/dg;
const PARAMETER = /(?<=^|[?&#;,|\s])([\w.%[\]-]{1,100})=(?!=)([^&#;\s"'<>]+)/dg;
const LINE = /^([ \t]*)(- )?(?:([A-Za-z_][\w.-]*(?: \w+){0,2}) ?(?::(?!\/\/)|= )[ \t]*)?(.*\S)?/dgm;
const MULTIPART_FIELD = /; name="([^"\n]+)".*\r?\n(?:.+\r?\n){0,4}\r?\n(.+)/dg;

export function layerOf(text: string): Layer {
  const complete = (values: Value[]): Layer => ({ values, isComplete: true });
  if (/^\s*["[{]/.test(text) && attempt(() => JSON.parse(text)) !== undefined) return complete(inLiterals(text, 0));
  if (/^\s*<[\w?!]/.test(text) && /<\/|\/>/.test(text)) return complete(inXml(text));
  if (FORM.test(text)) return complete(inPairs(text, FORM_FIELD));
  if (text.search(OCTAL[0]) >= 0) return complete([decoded({ path: [], text, start: 0 }, OCTAL)]);
  if (/[^\P{Cc}\s]/u.test(text)) return { values: inBytes(text), isComplete: false };
  const printed = text.search(/[[{(][\s[{(]{0,40}(\d+, )*(b?["']|:?\w+ ?[:=])/);
  const values = [
    ...(printed < 0 ? [] : inLiterals(text, printed)),
    ...(/<\/[\w.:-]+>/.test(text) ? inXml(text) : []),
    ...inPairs(text, PARAMETER),
    ...inPairs(text, MULTIPART_FIELD),
    ...(/: |\n/.test(text) ? inLines(text) : []),
  ];
  return { values, isComplete: false };
}

function inLiterals(text: string, from: number): Value[] {
  const plain = (step: string | number) => (typeof step === 'number' ? step : step.replace(...BACKSLASH));
  return literalsIn(text.slice(from)).map((each) =>
    decoded({ ...each, path: each.path.map(plain), start: from + each.start }, BACKSLASH),
  );
}

/** The name `user[password]` has two parts. */
function inPairs(text: string, pattern: RegExp): Value[] {
  return [...text.matchAll(pattern)].map(({ 1: name, 2: value, indices }) => {
    const path = querystring.unescape(name!).match(/[^[\].]+/g) ?? [];
    return decoded({ path, text: value!, start: indices![2]![0] }, PERCENT);
  });
}

/** An element adds its name and its position to the path, and its text is its `value`. */
function inXml(text: string): Value[] {
  const open: string[] = [];
  const below = (name: string): string[] => [...open.slice(-PATH_LENGTH_MAX), name];
  return [...text.matchAll(XML_TOKEN)].flatMap(({ 1: raw, 2: slash, 3: tag, 4: rest = '', 5: content, ...match }) => {
    if (raw !== undefined) return decoded({ path: below('value'), text: raw, start: match.indices![1]![0] });
    if (content !== undefined) return decoded({ path: below('value'), text: content, start: match.index }, ENTITY);
    if (!slash) open.push(`${tag!.split(':').at(-1)} ${match.index}`);
    const attributes = [...rest.matchAll(ATTRIBUTE)].map(({ 1: name, 3: value, indices }) =>
      decoded({ path: below(name!), text: value!, start: match.indices![4]![0] + indices![3]![0] }, ENTITY),
    );
    if (slash || rest.endsWith('/')) open.pop();
    return attributes;
  });
}

/** A line belongs to the names that are indented less, as in YAML. */
function inLines(text: string): Value[] {
  let open: { readonly column: number; readonly name: string | number }[] = [];
  return [...text.matchAll(LINE)].flatMap(({ 1: indent, 2: dash = '', 3: name, 4: value, index, indices }) => {
    if (!(dash || name || value)) return [];
    const column = indent!.length + Number(dash !== '');
    open = open.filter((each) => each.column < column).slice(-PATH_LENGTH_MAX);
    if (dash) open.push({ column, name: index });
    if (name) open.push({ column: indent!.length + dash.length, name });
    if (value === undefined || open.length === 0 || /^[|>]-?$/.test(value)) return [];
    return decoded({ path: open.map((each) => each.name), text: value, start: indices![4]![0] });
  });
}

/** In MessagePack, CBOR and the like, a string follows its name. */
function inBytes(text: string): Value[] {
  return [...text.matchAll(/[ -~]{2,}/g)].map(({ 0: run, index }, at) =>
    decoded({ path: [at], text: run, start: index }),
  );
}

function decoded({ text: written, start, ...rest }: Literal, escapes?: Escapes): Value {
  /** After each escape: the position in the decoded text, and how much longer the written text is up to there. */
  const shifts: [at: number, by: number][] = [[0, 0]];
  const decode = ({ 0: found, index }: RegExpExecArray): string => {
    const plain = escapes![1](found);
    const by = shifts.at(-1)![1] + found.length - plain.length;
    shifts.push([index + found.length - by, by]);
    return plain;
  };
  const replacements = (escapes ? [...written.matchAll(escapes[0])] : []).map(decode).values();
  const text = escapes ? written.replace(escapes[0], () => replacements.next().value!) : written;
  const position = (at: number): number => start + at + shifts.findLast(([from]) => from <= at)![1];
  return { ...rest, text, locate: ([from, to]) => [position(from), position(to)] };
}
