import { excessOfJson, type FileKind, FileLimitError } from '../../ports/real/file-limits.ts';
import { readUserText } from '../../ports/real/user-files.ts';
import { parseJavaProperties } from '../../support/java-properties.ts';
import { decodeText, unicodeOf } from '../../support/text-encoding.ts';
import { UsageError } from '../../support/usage-error.ts';
import { checkSettingFiles } from './setting-files.ts';

export { decodeText };

/**
 * Reads the text file given to a flag. Throws UsageError if it cannot be read, or is too large.
 * @param encoding By default, it is detected.
 */
export function readText(flag: string, path: string, kind: FileKind = 'table', encoding?: string): string {
  const decode = (bytes: Buffer): string => {
    if (encoding !== undefined) return decodeAs(encoding, bytes);
    const text = decodeText(bytes);
    const line = unicodeOf(bytes) === undefined ? lineOfMixedText(text) : null;
    if (line === null) return text;
    throw new UsageError(`${flag} ${path}, line ${line}: the file mixes UTF-8 with another encoding; save it as UTF-8`);
  };
  try {
    return readUserText(path, kind, decode);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(
      `${flag} ${path}: ${error instanceof FileLimitError ? error.reason : (error as Error).message}`,
    );
  }
}

function decodeAs(encoding: string, bytes: Buffer): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`cannot be decoded with --encoding ${encoding}`);
  }
}

/** Finds UTF-8 sequences that were decoded as Latin-1 because other bytes of the file are not valid UTF-8. */
function lineOfMixedText(text: string): number | null {
  const at = text.search(/[\u00c3-\u00df][\u0080-\u00bf]|[\u00e1-\u00ef][\u0080-\u00bf]{2}/);
  return at < 0 ? null : text.slice(0, at).split('\n').length;
}

/** A properties file as Java reads it: `key=value`, `key: value`, `key value`. */
export function readProperties(flag: string, path: string): Map<string, string> {
  const settings = parseJavaProperties(readText(flag, path, 'settings'));
  checkSettingFiles(settings);
  return settings;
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
