/** Fills the placeholders of messages and of stub responses. */
import { parse, stringify } from 'lossless-json';
import { literal } from './id-pattern.ts';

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

/** Only the id changes, so that large numbers and the order of the fields stay as they are. */
export function withId(json: string, field: string, own: string, id: string): string {
  const pattern = new RegExp(`("${literal(field.trim())}"\\s*:\\s*"?)${literal(inJson(own))}`, 'i');
  return json.replace(pattern, (_, start: string) => start + inJson(id));
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
