/** Reads one line of a service's log, which may be plain text, JSON or logfmt. */

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?`;
const field = (names: string): RegExp =>
  new RegExp(String.raw`(?:["'](?:${names})["']\s*:\s*|(?:^|\s)(?:${names})=)(${QUOTED}|[^\s,{}[]+)`, 'gi');
const LEVEL = field(String.raw`(?:log\.?)?level(?:name)?|severity|@l`);
const MESSAGE = field('(?:short_|@)?message|msg|event|@mt?');
const ERROR = field(String.raw`err|error(?:\.message)?|exception|exc_info|@x`);

function valuesOf(line: string, pattern: RegExp): string[] {
  return [...line.matchAll(pattern)].map(([, value]) =>
    value!
      .replace(/^(["'])(.*)\1$/s, '$2')
      .replace(/\\(["'\\nrt])/g, (_, sign: string) => (/\w/.test(sign) ? ' ' : sign)),
  );
}

/** A long structured line is reduced to its level, message and error. Any other keeps its start and its end. */
export function shortLogLine(line: string, charactersMax: number): string {
  if (line.length <= charactersMax) return line;
  const isStructured = /^\s*(\{|[\w.@]+=)/.test(line) || valuesOf(line, LEVEL).length > 0;
  const said = isStructured ? [...new Set([...valuesOf(line, MESSAGE), ...valuesOf(line, ERROR)])] : [];
  const text = said.length === 0 ? line : [...valuesOf(line, LEVEL).slice(0, 1), said.join(': ')].join(' ');
  if (text.length <= charactersMax) return text;
  const start = Math.floor(charactersMax * (said.length === 0 ? 0.4 : 0.7));
  return `${text.slice(0, start)}…${text.slice(start + 1 - charactersMax)}`;
}

/** Whether the line has the level of an error, or names an exception. The word "error" alone is not enough. */
export function isErrorLine(line: string): boolean {
  const level =
    valuesOf(line, LEVEL)[0] ?? /\b(TRACE|DEBUG|INFO|WARN(ING)?|ERROR|FATAL|SEVERE|CRITICAL)\b/.exec(line)?.[0];
  // 50 and 60 are the numbers of pino and Bunyan.
  return level === undefined ? /(Exception|Error): /.test(line) : /^(error|fatal|severe|critical|[56]0)$/i.test(level);
}
