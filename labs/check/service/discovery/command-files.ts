/**
 * Reads the config files that a service's command names.
 *
 * Invariant: such a file is read whole, stops the check, or has a note that says what was not searched.
 */
import { existsSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { MIB } from '@mqlab/core/ports/real/file-limits.ts';
import { type OpenFile, withUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { FileDecoder } from '@mqlab/core/support/text-encoding.ts';
import { readTextIfAny, UnsearchedFileError } from './text-file.ts';

export interface CommandFile {
  /** As the command has it. */
  readonly path: string;
  readonly text: string;
  /** Set if the text is only an excerpt. */
  readonly note?: string;
}

export const CONFIG_FILE = /\.(ya?ml|json|toml|ini|conf|cfg|properties)$/;
/** In the name of a flag, a variable or a file. */
export const CONFIG_WORD = /conf(ig|(?![a-z]))|cfg|settings|^-c$/i;
/** The framework's own files are among the settings. */
const NOT_CONFIG = /(^|[/=])(package|tsconfig[\w.]*|pyproject)\.\w+$|(spring|quarkus)\.config\./;
/** Models and data sets have these formats too. */
const MAY_BE_DATA = /\.(json|ya?ml)$/;

/** The colon of a port, or of a URL that is not for the web. */
const ADDRESS_COLON = /:(?:(?<=[\w\]]:)\d{4,5}\b|(?<!https?:)\\?\/\\?\/)/g;
const KEY_AND_VALUE_START = /(?:([\w.-]+)(?:["']\s*:|:\s)[\s[-]*["']?)?([^\s"']*)$/;
const CONTEXT_CHARACTERS = 200;
const ADDRESSES_MAX = 10_000;

/** By path, size and time. The gate asks several times for each job. */
const excerpts = new Map<string, string | undefined>();

/** @throws UnsearchedFileError */
export function commandFilesOf(words: readonly string[], cwd: string): CommandFile[] {
  return words.flatMap((word, at): CommandFile | [] => {
    if (!CONFIG_FILE.test(word) || NOT_CONFIG.test(word)) return [];
    const [, flag = /^-.*/.exec(words[at - 1] ?? '')?.[0] ?? '', path = word] = /^(-[\w.-]+)=(.*)/.exec(word) ?? [];
    const file = resolve(cwd, path);
    try {
      const text = readTextIfAny(file);
      if (text !== undefined) return { path, text };
      const note = `${path} is not a regular file, so it was not searched for real brokers and secrets.`;
      return existsSync(file) ? { path, text: '', note } : [];
    } catch (error) {
      const isData = MAY_BE_DATA.test(path) && ![flag, basename(path)].some((each) => CONFIG_WORD.test(each));
      const text = isData && error instanceof UnsearchedFileError ? attempt(() => excerptOf(file)) : undefined;
      if (text === undefined) throw error;
      const note = `${path} is too large for a config file, so it was searched only for brokers as a URL or HOST:PORT.`;
      return { path, text, note };
    }
  });
}

function excerptOf(path: string): string | undefined {
  const { size, mtimeMs } = statSync(path);
  const key = `${path} ${size} ${mtimeMs}`;
  if (!excerpts.has(key))
    excerpts.set(
      key,
      withUserFile(path, (file) => addressesIn(file, new FileDecoder(path))),
    );
  return excerpts.get(key);
}

/** One YAML document for each address, with its key. Undefined if there are too many. */
function addressesIn(file: OpenFile, decoder: FileDecoder): string | undefined {
  const found = new Set<string>();
  let count = 0;
  let text = ' '.repeat(2 * CONTEXT_CHARACTERS);
  for (let position = 0; position < file.size; position += MIB) {
    text = text.slice(-2 * CONTEXT_CHARACTERS) + decoder.decode(file.read(position, MIB));
    const end = position + MIB < file.size ? text.length - CONTEXT_CHARACTERS : text.length;
    for (const { index } of text.matchAll(ADDRESS_COLON)) {
      if (index < CONTEXT_CHARACTERS || index >= end) continue;
      if (++count > ADDRESSES_MAX) return undefined;
      const [, key = 'A value', start] = KEY_AND_VALUE_START.exec(text.slice(index - CONTEXT_CHARACTERS, index))!;
      const [rest] = /^[^\s"']*/.exec(text.slice(index, index + CONTEXT_CHARACTERS))!;
      found.add(JSON.stringify({ [key]: (start + rest).replaceAll('\\/', '/') }));
    }
  }
  return [...found].join('\n---\n');
}
