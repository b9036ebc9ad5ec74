/** Parses the formats in which services keep their settings: `.env`, Java properties, and YAML as properties. */

import { attempt } from '@mqlab/core/support/errors.ts';
import { parseJavaProperties } from '@mqlab/core/support/java-properties.ts';
import { parseAllDocuments } from 'yaml';

export type Properties = Map<string, string>;

const DOTENV_LINE =
  /^[ \t]*(?:export[ \t]+)?([\w.]+)[ \t]*(?:=|:[ \t])[ \t]*("(?:[^"\\]|\\[\s\S])*"|'[^']*'|`[^`]*`|.*)/gm;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** `${NAME}` and `${NAME:-default}` are expanded, except in single quotes. The environment takes precedence. */
export function parseDotenv(text: string, env: Readonly<Record<string, string | undefined>>): Properties {
  const values: Properties = new Map();
  for (const [, name, raw] of text.matchAll(DOTENV_LINE)) {
    const quote = /^(["'`])[\s\S]*\1$/.exec(raw!)?.[1];
    let value = quote === undefined ? raw!.replace(/(^|\s)#.*/, '').trim() : raw!.slice(1, -1);
    if (quote === '"') value = value.replace(/\\([nrt"\\])/g, (_, char: string) => ESCAPES[char] ?? char);
    const expand = (all: string, braced?: string, fallback?: string, bare?: string): string =>
      env[braced ?? bare!] || values.get(braced ?? bare!) || (fallback ?? (braced === undefined ? all : ''));
    values.set(name!, quote === "'" ? value : value.replace(/\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g, expand));
  }
  return values;
}

/** One map per document. Spring separates documents with `#---`. */
export function parseProperties(text: string): Properties[] {
  const documents = text.split(/^[#!]---$/m).map((document) => [...parseJavaProperties(document)]);
  return documents.map((pairs) => new Map(pairs.map(([key, value]) => [key, value.replace(/(?<![ \t])[ \t]+$/, '')])));
}

/** The gate and the masker of each job ask for the same text, and a large one takes seconds. */
let lastYaml: { readonly text: string; readonly documents: Properties[] | undefined } | undefined;

/** One map per document, with dotted keys. Undefined if the text is not YAML. */
export function parseYamlProperties(text: string): Properties[] | undefined {
  if (lastYaml?.text !== text) lastYaml = { text, documents: parseYaml(text) };
  return lastYaml.documents?.map((each) => new Map(each));
}

function parseYaml(text: string): Properties[] | undefined {
  // Maven replaces @name@ when it builds the application.
  const documents = parseAllDocuments(text.replace(/(?<=: )@[\w.-]+@/g, '""'), {
    schema: 'failsafe',
    merge: true,
    uniqueKeys: false,
    logLevel: 'silent',
  });
  if (documents.some(({ errors }) => errors.length > 0)) return undefined;
  return attempt(() => documents.map((document) => flatten(document.toJS())));
}

/** With dotted keys. Empty if the text is not JSON. */
export function parseJsonProperties(text: string): Properties {
  return attempt(() => flatten(JSON.parse(text))) ?? new Map();
}

/** A list of plain values becomes one value with commas. */
function flatten(value: unknown, key = '', into: Properties = new Map()): Properties {
  if (Array.isArray(value) && value.every((each) => typeof each !== 'object')) into.set(key, value.join(','));
  else if (typeof value !== 'object') into.set(key, String(value));
  else
    for (const [name, each] of Object.entries(value ?? {})) flatten(each, key === '' ? name : `${key}.${name}`, into);
  return into;
}
