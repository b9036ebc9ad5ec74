/** Fills the placeholders of messages and of stub responses. */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { parse, stringify } from 'lossless-json';

/** A string with the colon that makes it a name, a bracket, or any other value. */
const JSON_TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}[\]]|[^\s"{}[\],]+/g;
/** An id such as `7` or `ab` can equal an unrelated value. */
const AMBIGUOUS_ID = /^.{0,4}$/;

/** Text in braces that is no placeholder stays. Inside a JSON string, a value is escaped. */
export function fill(template: string, values: Readonly<Record<string, string | undefined>>): string {
  const isJson = /^\s*(\[|\{\s*")/.test(template);
  return template.replace(/\{([\p{L}\p{N}_. -]+)\}/gu, (whole, name: string, at: number) => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined) return whole;
    const quotes = template.slice(0, at).replace(/\\./g, '').split('"').length - 1;
    return isJson && quotes % 2 === 1 ? inJson(value) : value;
  });
}

/** The fields of a JSON object by path, such as `customer.id`. Empty for other text. */
export function fieldsOf(json: string): Record<string, string> {
  const fields: [string, string][] = [];
  const visit = (value: unknown, path: string): void => {
    if (path !== '') fields.push([path, typeof value === 'string' ? value : stringify(value)!]);
    if (value === null || Object.getPrototypeOf(value) !== Object.prototype) return;
    for (const [name, each] of Object.entries(value as object)) visit(each, path === '' ? name : `${path}.${name}`);
  };
  try {
    visit(parse(json), '');
  } catch {
    // It is not JSON.
  }
  return Object.fromEntries(fields);
}

/**
 * Replaces the id in its field at the top level, and in any value that repeats it, because the service may name its entry
 * by that one. Nothing else changes, so that large numbers and the order of the fields stay as they are.
 */
export function withId(json: string, field: string, own: string, id: string): string {
  const repeat = new RegExp(String.raw`(?<![\p{L}\d])${escapeRegExp(own)}(?![\p{L}\d])`, 'gu');
  let [depth, name] = [0, ''];
  return json.replace(JSON_TOKEN, (token, string: string | undefined, colon: string | undefined) => {
    const text: string = string === undefined ? token : JSON.parse(string);
    if ('{['.includes(token)) depth++;
    else if ('}]'.includes(token)) depth--;
    else if (colon !== undefined) name = text;
    else if (text === own && depth === 1 && name.trim().toLowerCase() === field.trim().toLowerCase())
      return string === undefined && Number.isFinite(Number(id)) ? id : JSON.stringify(id);
    else if (!AMBIGUOUS_ID.test(own) && (string === undefined ? text === own : text.search(repeat) >= 0))
      return string === undefined ? id : JSON.stringify(text.replace(repeat, () => id));
    return token;
  });
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
