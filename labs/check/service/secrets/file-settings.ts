/**
 * Lists the values of a config file of any format. It is lenient: a value that it lists twice, or that the format
 * would read differently, does no harm to masking.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { parseProperties, parseYamlProperties } from '../discovery/settings-files.ts';

/** The key has those above it, with dots. It is empty for text whose key is unknown, such as a comment. */
export type FileSetting = readonly [key: string, value: string];

const STRING = String.raw`"""[^]{0,8192}?"""|'{3}[^]{0,8192}?'{3}|"(?:[^"\\\n]|\\.){0,8192}"|'(?:[^'\n]|''){0,8192}'`;
const KEY = String.raw`(?<![\w.-])([\w.-]{1,200})`;
/** Also in an inline table, in code, and as an attribute. */
const QUOTED = new RegExp(String.raw`${KEY}["']?\s*(?:=>?|:)\s*(${STRING}|\[(?:\s*(?:${STRING}),?){1,100})`, 'g');
const LINE = /^[\s{-]{0,200}(?:export )?["']?(\w[\w.-]*)["']?(?:\s*[=:]\s*|\s+(?=\S+$))(\S.*)/;
const ELEMENT = /<([\w.:-]+)(?: [^<>]*)?>(?:<!\[CDATA\[(.{0,8192}?)\]\]>|([^<]+))<\/\1>/g;
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
const COMMENT = /^[ \t]*(#|;|\/\/).*/gm;
const DEPTH_MAX = 64;

export function* settingsIn(path: string, text: string): Generator<FileSetting> {
  // As in `{ name: DB_PASSWORD, value: … }`.
  let name = '';
  for (const [key, value] of written(path, text)) {
    yield [/(^|\.)value$/i.test(key) ? name || key.slice(0, -'.value'.length) : key, value];
    name = /(^|\.)(name|key)$/i.test(key) ? value : '';
  }
}

function* written(path: string, text: string): Generator<FileSetting> {
  const json: unknown = attempt(() => JSON.parse(text));
  if (typeof json === 'object') return yield* inJson(json, '', 0);
  for (const [comment] of text.matchAll(COMMENT)) yield ['', comment];
  const documents = /\.ya?ml$/.test(path) ? parseYamlProperties(text) : undefined;
  for (const document of documents ?? (path.endsWith('.properties') ? parseProperties(text) : [])) yield* document;
  if (documents === undefined) yield* inText(text.replace(COMMENT, ''));
}

function* inJson(value: unknown, key: string, depth: number): Generator<FileSetting> {
  if (typeof value !== 'object') yield [key, String(value)];
  else if (depth > DEPTH_MAX) return;
  else if (Array.isArray(value)) for (const each of value) yield* inJson(each, key, depth + 1);
  else for (const [name, each] of Object.entries(value ?? {})) yield* inJson(each, `${key}.${name}`, depth + 1);
}

function* inText(text: string): Generator<FileSetting> {
  const isXml = /^\s*</.test(text);
  for (const [, key, strings] of text.matchAll(QUOTED))
    for (const [each] of strings!.matchAll(new RegExp(STRING, 'g')))
      yield [key!, isXml ? withoutEntities(each.slice(1, -1)) : unquoted(each)];
  for (const [, key, raw, escaped] of text.matchAll(ELEMENT)) yield [key!, raw ?? withoutEntities(escaped!.trim())];
  let section = '';
  for (const [line] of text.matchAll(/\S.*/g)) {
    section = /^\[([\w.-]+)\]/.exec(line)?.[1]?.concat('.') ?? section;
    const [, key, value = ''] = LINE.exec(line.trimEnd()) ?? [];
    const quoted = new RegExp(`^(?:${STRING})(?=,?$|\\s+#)`).exec(value)?.[0];
    if (quoted !== undefined) yield [section + key, unquoted(quoted)];
    else if (key === undefined || /^["'[{|>]/.test(value)) yield ['', line];
    else yield [section + key, value.replace(/\s[#;]\s.*|[,;]$/, '').trim()];
  }
}

function unquoted(text: string): string {
  if (/^("{3}|'{3})/.test(text)) return text.slice(3, -3).trim();
  if (text.startsWith("'")) return text.slice(1, -1).replaceAll("''", "'");
  return attempt(() => JSON.parse(text)) ?? text.slice(1, -1);
}

function withoutEntities(text: string): string {
  return text.replace(/&(amp|lt|gt|quot|apos);/g, (_, name: string) => ENTITIES[name]!);
}
