/** Reads one line of a service's log, which may be plain text, JSON or logfmt. */
import { type LogField, logFieldsOf } from './log-fields.ts';

/** Loguru nests its fields in `record`, and Rust's tracing in `fields`. */
const named = (names: string): RegExp => new RegExp(String.raw`^(?:record\.|fields\.)?(?:${names})$`, 'i');
const LEVEL = named('(?:log[._]?)?level(?:[._]?name)?|severity|@l');
const MESSAGE = named('(?:short_|@|formatted)?message|msg|event|@mt?');
const ERROR =
  /(?:^|\.)(?:err|error|exception|exc_info|thrown|throwable|cause|@x)(?:[._]?(?:message|msg|value|exc_value))?$/i;
const ERROR_TYPE = /(?:^|\.)(?:err|error|exception|thrown|throwable|cause)\.(?:type|exc_type|name|class_?name)$/i;
const STACK = /(?:^|[._])(?:stack(?:_?trace)?|traceback)$/i;
/** Fields about the logger or the process, and credentials. The others may name the message. */
const OMITTED =
  /(?:^|[.@_])(?:(?:asc)?time(?:stamp)?|ts|v|version|pid|host(?:name)?|level|log|logger|thread|process|caller|source|file|function|line|module|elapsed|frames|exception|thrown|throwable|nanoseconds)(?:name)?(?:$|[._])|passw|secret|token|authorization|cookie|api.?key/i;
const CONTEXT_CHARACTERS_MAX = 80;
/** A longer message comes after its error. */
const MESSAGE_CHARACTERS_MAX = 100;
/** A line is shortened for the history, and again for a report. Its error is then near its start. */
const REDUCED = /^(warn(ing)?|error|fatal|severe|critical) [a-z]/i;
/** A count such as `failed=0` and an empty field such as `"error":null` report nothing. */
const TROUBLE =
  /(?<!\b(?:0|no) )(?:error|exception|refused|resource.locked|\b(?:err|fail(?:ed|ure)?|fatal|panic|cannot|could not|unable to|timed out|giving up))\b(?!"?[=:] ?(?:0\b|null|<?nil|None|false))|失败|异常|错误/i;
const CRASH =
  /\b(crash(ed)?|panic(ked)?|fatal|uncaught|died|unrecoverable|segmentation fault|exception in thread|never retrieved)\b(?!"?[=:] ?(0\b|false))|\bunhandled|out ?of ?memory|\bstopping (the )?(container|consumer)/i;
/** The numbers of pino and Bunyan. */
const LEVEL_NAMES = new Map(
  ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'].map((name, at) => [`${at + 1}0`, name]),
);

function valuesOf(fields: readonly LogField[], pattern: RegExp): string[] {
  return fields.flatMap(([name, value]) =>
    pattern.test(name) && !/^(|null|<?nil>?|None|true|false)$/.test(value) ? value : [],
  );
}

function levelOf(fields: readonly LogField[]): string | undefined {
  const [level] = valuesOf(fields, LEVEL);
  return LEVEL_NAMES.get(level ?? '') ?? level;
}

/** The line of a stack trace that names the error. That is the last `Caused by` in Java, and follows the frames in Python. */
function causeIn(trace: string): string {
  const cause =
    [...trace.matchAll(/^Caused by: (.*)/gm)].at(-1)?.[1] ??
    (trace.includes('Traceback (most') ? [...trace.matchAll(/^ .*\n(\S.*)/gm)].at(-1)?.[1] : undefined);
  return cause ?? trace.split(/\n\s/)[0]!;
}

/** The root cause comes first, so that it survives a cut. */
function errorsOf(fields: readonly LogField[]): string[] {
  // A Go stack trace has only frames.
  const traced = valuesOf(fields, STACK)
    .map(causeIn)
    .filter((text) => /^\S+(: |(Exception|Error)$)/.test(text));
  const stated = valuesOf(fields, ERROR).map(causeIn).reverse();
  return [...(traced.length > 0 ? traced : valuesOf(fields, ERROR_TYPE).slice(-1)), ...stated];
}

function cut(text: string, charactersMax: number, startShare: number): string {
  if (text.length <= charactersMax) return text;
  const start = Math.floor(charactersMax * startShare);
  return `${text.slice(0, start)}…${text.slice(start + 1 - charactersMax)}`;
}

/**
 * A long structured line is reduced to its level, message and error, and the other fields that fit. Any other long
 * line keeps its start and its end.
 */
export function shortLogLine(line: string, charactersMax: number): string {
  if (line.length <= charactersMax) return line;
  const fields = logFieldsOf(line);
  const level = levelOf(fields);
  const isStructured = /^\s*(\{|[\w.@]+=)/.test(line) || level !== undefined;
  const errors = errorsOf(fields);
  const messages = valuesOf(fields, MESSAGE);
  const parts = messages.join().length > MESSAGE_CHARACTERS_MAX ? [...errors, ...messages] : [...messages, ...errors];
  const said = parts.filter((text, at) => !parts.slice(0, at).some((each) => each.includes(text)));
  if (!isStructured || said.length === 0) return cut(line, charactersMax, REDUCED.test(line) ? 0.8 : 0.4);
  const core = cut(`${level ?? ''} ${said.join(': ')}`.replace(/\s+/g, ' ').trim(), charactersMax, 0.8);
  return contextOf(fields).reduce(
    (text, pair) => (text.length + pair.length < charactersMax ? `${text} ${pair}` : text),
    core,
  );
}

function contextOf(fields: readonly LogField[]): string[] {
  return fields
    .filter(([name]) => ![LEVEL, MESSAGE, ERROR, ERROR_TYPE, STACK, OMITTED].some((each) => each.test(name)))
    .filter(([, value]) => value.length <= CONTEXT_CHARACTERS_MAX && /^\S+$/.test(value))
    .map(([name, value]) => `${name}=${value}`);
}

function levelIn(line: string): string | undefined {
  return levelOf(logFieldsOf(line)) ?? /\b(TRACE|DEBUG|INFO|WARN(ING)?|ERROR|FATAL|SEVERE|CRITICAL)\b/.exec(line)?.[0];
}

/** Whether the line has the level of an error, or names an exception. The word "error" alone is not enough. */
export function isErrorLine(line: string): boolean {
  const level = levelIn(line);
  return level === undefined ? /(Exception|Error): /.test(line) : /^(error|fatal|severe|critical)$/i.test(level);
}

/** Also counts the words of a line without a level. An indented line is part of a stack trace or of a dumped object. */
export function troubleIn(line: string): 'error' | 'warning' | undefined {
  const level = levelIn(line);
  if (level === undefined) return !/^(\t|\s\s)/.test(line) && TROUBLE.test(line) ? 'error' : undefined;
  if (isErrorLine(line)) return 'error';
  return /^warn/i.test(level) && TROUBLE.test(line) ? 'warning' : undefined;
}

/** Whether a line says that a process, a thread or a consumer has died, at whatever level. */
export function isCrashLine(line: string): boolean {
  return CRASH.test(line) && !/^(\t|\s\s)/.test(line);
}

/** What a line says, without the names of its fields and without values such as a trace id. */
export function gistOf(line: string): string {
  const fields = logFieldsOf(line);
  const [level, messages] = [levelOf(fields), valuesOf(fields, MESSAGE)];
  return level === undefined || messages.length === 0 ? line : [level, ...messages, ...errorsOf(fields)].join(' ');
}

/** Repeated attempts differ only in the words that have digits. */
export function errorShapeOf(line: string): string {
  return line
    .split(/[\s\p{P}]+/u)
    .filter((word) => !/\d/.test(word))
    .join(' ');
}
