/**
 * Reads NDJSON, multi-line JSON objects or one JSON array as rows.
 *
 * Invariant: only one record is held at a time. Numbers that do not fit in a double keep their digits.
 */
import { excessOfNesting } from '@mqlab/core/ports/real/file-limits.ts';
import { LosslessNumber, parse, stringify } from 'lossless-json';
import { InputError } from './input-error.ts';
import { RECORD_CHARACTERS_MAX, type Row } from './row.ts';

export async function* jsonRows(name: string, text: AsyncIterable<string>): AsyncGenerator<Row> {
  for await (const { line, value } of valuesOf(name, text)) {
    const excess = excessOfNesting(value);
    if (excess !== undefined) throw new InputError(`${name} line ${line}: ${excess}`);
    let fields: unknown;
    try {
      fields = parseExactly(value);
    } catch (error) {
      throw new InputError(`${name} line ${line}: not JSON (${(error as Error).message.replaceAll(/\s+/g, ' ')})`);
    }
    if (fields === null || typeof fields !== 'object' || Array.isArray(fields)) {
      throw new InputError(`${name} line ${line}: not an object`);
    }
    const text = LONG_NUMBER.test(value) ? stringify(fields)! : JSON.stringify(fields);
    yield { line, fields: fields as Record<string, unknown>, text, source: value.replaceAll(/[\r\n]\s*/g, '') };
  }
}

/** Longer numbers may not fit in a double, and two adjacent ids must stay distinct keys. */
const LONG_NUMBER = /\d{16}/;

function parseExactly(text: string): unknown {
  return LONG_NUMBER.test(text) ? parse(text, null, { parseNumber }) : JSON.parse(text);
}

function parseNumber(source: string): unknown {
  const value = Number(source);
  const isExact = /^-?\d+$/.test(source) ? BigInt(source) === BigInt(value) : digitsOf(source) === digitsOf(`${value}`);
  return isExact ? value : new LosslessNumber(source);
}

/** A normal form for comparing two spellings of a number. */
function digitsOf(number: string): string {
  return number
    .replace(/e.*$/i, '')
    .replace(/[-.]/g, '')
    .replace(/^0+|0+$/g, '');
}

interface Value {
  readonly line: number;
  readonly value: string;
}

async function* valuesOf(name: string, text: AsyncIterable<string>): AsyncGenerator<Value> {
  const cut = cutter();
  let value = '';
  let line = 1;
  let startLine = 1;
  const found = (): Value | undefined => {
    const whole = value.trim();
    const before = value.slice(0, value.length - value.trimStart().length).split('\n').length - 1;
    const result = whole === '' ? undefined : { line: startLine + before, value: whole };
    value = '';
    startLine = line;
    return result;
  };
  for await (const piece of text) {
    let from = 0;
    for (let at = 0; at < piece.length; at++) {
      const character = piece[at]!;
      const isEnd = cut(character);
      if (isEnd) {
        value += piece.slice(from, at);
        from = at + 1;
      }
      if (character === '\n') line++;
      const record = isEnd ? found() : undefined;
      if (record !== undefined) yield record;
    }
    value += piece.slice(from);
    if (value.length > RECORD_CHARACTERS_MAX) {
      throw new InputError(
        `${name} line ${startLine}: a record longer than ${RECORD_CHARACTERS_MAX} characters, which is the limit`,
      );
    }
  }
  const last = found();
  if (last !== undefined) yield last;
}

/**
 * Returns a function that receives each character and reports whether it separates two records. The start of the file
 * determines the layout: an array, one object per line, or multi-line objects.
 */
function cutter(): (character: string) => boolean {
  let mode: 'start' | 'first line' | 'lines' | 'objects' | 'array' = 'start';
  let depth = 0;
  let inString = false;
  let isEscaped = false;
  return (character) => {
    if (mode === 'start') {
      if (/\s/.test(character)) return false;
      mode = character === '[' ? 'array' : 'first line';
      if (mode === 'array') return true;
    }
    if (mode === 'lines') return isLineEnd(character);
    if (mode === 'first line' && isLineEnd(character)) {
      mode = depth === 0 && !inString ? 'lines' : 'objects';
      return mode === 'lines';
    }
    if (inString) {
      if (isEscaped) isEscaped = false;
      else if (character === '\\') isEscaped = true;
      else if (character === '"') inString = false;
      return false;
    }
    if (character === '"') inString = true;
    else if (character === '{' || character === '[') depth++;
    else if (depth === 0) return mode === 'array' ? character === ',' || character === ']' : isLineEnd(character);
    else if (character === '}' || character === ']') depth--;
    return false;
  };
}

/** A JSON string cannot contain either character. */
function isLineEnd(character: string): boolean {
  return character === '\n' || character === '\r';
}
