/** Splits a structured log line into its fields. A nested field has a dotted name, such as `error.message`. */
import { attempt } from '@mqlab/core/support/errors.ts';

export type LogField = readonly [name: string, value: string];

const DEPTH_MAX = 8;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?`;
const PAIR = new RegExp(String.raw`(?:["']([\w.@-]+)["']\s*:\s*|(?:^|\s)([\w.@-]+)=)(${QUOTED}|[^\s,{}[]+)`, 'g');
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '', t: '\t' };

export function logFieldsOf(line: string): LogField[] {
  if (!/^\s*\{/.test(line)) return pairsIn(line);
  return attempt(() => flattened(JSON.parse(line), [])) ?? pairsIn(line);
}

function flattened(value: unknown, path: readonly string[]): LogField[] {
  if (value === null || path.length > DEPTH_MAX) return [];
  if (typeof value !== 'object') return [[path.join('.'), String(value)]];
  return Object.entries(value).flatMap(([key, each]) => flattened(each, Array.isArray(value) ? path : [...path, key]));
}

/** Reads logfmt, a Python dictionary, and JSON that has a prefix or was cut off. */
function pairsIn(line: string): LogField[] {
  return [...line.matchAll(PAIR)].map(([, quoted, bare, value]) => [
    quoted ?? bare!,
    value!.replace(/^(["'])(.*?)\1?$/s, '$2').replace(/\\(["'\\nrt])/g, (_, sign: string) => ESCAPES[sign] ?? sign),
  ]);
}
