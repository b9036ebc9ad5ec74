import { excessOfJson, type FileKind, FileLimitError } from '../../ports/real/file-limits.ts';
import { type Decode, readUserText } from '../../ports/real/user-files.ts';
import { parseJavaProperties } from '../../support/java-properties.ts';
import { decodeLatin1, EncodingError, markedEncoding } from '../../support/text-encoding.ts';
import { UsageError } from '../../support/usage-error.ts';
import { checkSettingFiles } from './setting-files.ts';

/** A character of UTF-8 that was read as ISO 8859-1, in a line that is not a comment. */
const UTF8_IN_SETTING = /^(?![ \t\f]*[#!]).*?(?:[\xc2-\xdf][\x80-\xbf]|[\xe0-\xf4][\x80-\xbf]{2})/m;

/** Reads the text file given to a flag. Throws UsageError if it cannot be read or decoded, or is too large. */
export function readText(flag: string, path: string, kind: FileKind = 'table', decode?: Decode): string {
  try {
    return readUserText(path, kind, decode);
  } catch (error) {
    const hasReason = error instanceof FileLimitError || error instanceof EncodingError;
    throw new UsageError(`${flag} ${path}: ${hasReason ? error.reason : (error as Error).message}`);
  }
}

/** A properties file as Kafka reads it: in ISO 8859-1, with `key=value`, `key: value` or `key value`. */
export function readProperties(flag: string, path: string): Map<string, string> {
  const settings = parseJavaProperties(readText(flag, path, 'settings', decodeProperties));
  checkSettingFiles(settings);
  return settings;
}

/** Kafka silently garbles a path or a password in UTF-8. A broker would then start on another, empty directory. */
function decodeProperties(file: string, bytes: Buffer): string {
  const text = decodeLatin1(file, bytes);
  const at = markedEncoding(bytes) === undefined ? text.search(UTF8_IN_SETTING) : -1;
  if (at < 0) return text;
  throw new EncodingError(
    file,
    `line ${text.slice(0, at).split(/\r\n?|\n/).length} is in UTF-8, but a properties file is in ISO 8859-1, as in Kafka. ` +
      'Write non-ASCII characters as escapes, such as \\u00fc for ü, or save the file as UTF-8 with a byte order mark',
  );
}

export function readJson(flag: string, path: string): unknown {
  const text = readText(flag, path, 'json');
  const excess = excessOfJson(text);
  if (excess !== undefined) throw new UsageError(`${flag} ${path}: ${excess}`);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${flag} ${path}: invalid JSON: ${(error as Error).message}`);
  }
}
