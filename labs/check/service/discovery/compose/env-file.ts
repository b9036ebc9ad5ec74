/** Parses `.env` and `env_file` as Compose does. `../settings-files.ts` has the dialect of the dotenv libraries. */
import { CheckSetupError } from '../../result.ts';
import { interpolate, literal, type Value, type Variables } from './interpolate.ts';

const BLANK = String.raw`[^\S\n]*`;
const STATEMENT = String.raw`\s+|#.*|(?:export[ \t]+)?([\p{L}\d_.[\]-]+)${BLANK}(?:$|[=:]${BLANK}(?:"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\[^])*)'|([^\s"'].*|$)))`;
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  $: '$$',
};

/** @param outer In an interpolation, these take precedence over the earlier lines and files. */
export function parseEnvFile(
  file: string,
  text: string,
  outer: Variables,
  earlier: Iterable<[string, Value]> = [],
): Map<string, Value> {
  const values = new Map(earlier);
  const variables: Variables = (name) => outer(name) ?? values.get(name);
  const statement = new RegExp(STATEMENT, 'muy');
  for (let at = 0; at < text.length; at = statement.lastIndex) {
    const [all, name, double, single, plain] = statement.exec(text) ?? [];
    if (all === undefined) {
      const line = text.slice(0, at).split('\n').length;
      throw new CheckSetupError(`${file}, line ${line}: expected NAME=VALUE, with every quote closed.`);
    }
    if (name === undefined) continue;
    const template =
      double?.replace(/\\([abfnrtv$"\\])/g, (_, char: string) => ESCAPES[char] ?? char) ??
      plain?.replace(/ #.*/, '').trimEnd();
    if (single !== undefined) values.set(name, literal(single.replaceAll("\\'", "'")));
    else if (template !== undefined) values.set(name, interpolate(template, variables));
    else if (outer(name) !== undefined) values.set(name, outer(name)!);
  }
  return values;
}

/** With `format: raw`, quotes and `$` are text. */
export function parseRawEnvFile(text: string): Map<string, Value> {
  return new Map([...text.matchAll(/^\s*([^\s#=]+)=(.*)/gm)].map(([, name, value]) => [name!, literal(value!)]));
}
