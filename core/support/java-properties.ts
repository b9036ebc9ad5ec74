/**
 * Java's .properties format: `key=value`, `key: value` or `key value`, comments with # or !, continuation lines after a
 * backslash, \t \n \r \f \uXXXX. The last value of a duplicate key counts.
 *
 * It differs from `java.util.Properties` only in that a malformed `\u` is the letter u, and not an error.
 */
export function parseJavaProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  for (const line of logicalLines(text)) {
    const { key, rest } = splitKey(line);
    properties.set(unescaped(key), unescaped(rest));
  }
  return properties;
}

function* logicalLines(text: string): Generator<string> {
  let pending = '';
  for (const natural of text.split(/\r\n|\n|\r/)) {
    const line = natural.replace(/^[ \t\f]+/, '');
    if (pending === '' && /^($|[#!])/.test(line)) continue;
    let backslashes = 0;
    while (line[line.length - 1 - backslashes] === '\\') backslashes++;
    if (backslashes % 2 === 1) {
      pending += line.slice(0, -1);
      continue;
    }
    yield pending + line;
    pending = '';
  }
  if (pending !== '') yield pending;
}

function splitKey(line: string): { readonly key: string; readonly rest: string } {
  let at = 0;
  while (at < line.length && !'=: \t\f'.includes(line[at]!)) at += line[at] === '\\' ? 2 : 1;
  const key = line.slice(0, at);
  const separator = /^[ \t\f]*[=:]?[ \t\f]*/.exec(line.slice(at))![0];
  return { key, rest: line.slice(at + separator.length) };
}

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

function unescaped(text: string): string {
  return text.replace(/\\(u[0-9a-fA-F]{4}|.)/gs, (_, escaped: string) => {
    if (escaped.length === 5) return String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
    return ESCAPES[escaped] ?? escaped;
  });
}
