import { statSync } from 'node:fs';
import { checkBytes } from '../../ports/real/file-limits.ts';
import { attempt } from '../../support/errors.ts';

const FILE_SETTING = /(^|\.)(ssl|sasl|https)\..*\.(location|file|url)$/;

/**
 * Rejects the oversized certificates, keys and tokens that Kafka settings name. They are read for a connection, where
 * the same error would look like a failure of the cluster.
 *
 * @throws FileLimitError
 */
export function checkSettingFiles(settings: Iterable<readonly [name: string, value: string]>): void {
  for (const [name, value] of settings)
    if (FILE_SETTING.test(name)) checkBytes(`${name} ${value}`, sizeOf(value.trim()), 'credentials');
}

/** The code that reads the file reports any other problem. */
function sizeOf(location: string): number {
  return attempt(() => statSync(location.startsWith('file:') ? new URL(location) : location).size) ?? 0;
}
