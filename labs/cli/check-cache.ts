/**
 * Keeps the options of a check on this machine, under the key that its replay tokens have.
 *
 * Invariants:
 * - A key is derived from no text that could be a secret. Checks that differ only in such text are numbered.
 * - A file has a secret only as a reference to an environment variable, or encrypted.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readJson } from '@mqlab/core/cli/kit/text-file.ts';
import { isJsonObject } from '@mqlab/core/registry/json-values.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { cacheDirectory } from '../check/service/cache-directory.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { extractSecrets } from '../check/service/secrets/extract.ts';
import { REFERENCE } from '../check/service/secrets/resolve.ts';
import { maskerOf } from '../check/service/secrets/sources.ts';
import { optionsHash, parseToken } from '../check/service/setup/token.ts';
import { seal, unseal } from './check-seal.ts';

interface SavedOptions {
  readonly key: string;
  readonly path: string;
  /** A secret is in no environment variable, so a replay can get it only from the file. */
  readonly hasSecrets: boolean;
}

export function cacheOptions({ replay, ...given }: ServiceCheck): SavedOptions {
  const { options, variables } = extractSecrets(given);
  const hasSecrets = variables.some(({ name, value }) => process.env[name] !== value);
  const plain = JSON.stringify(hasSecrets ? given : options);
  const isPrivate =
    hasSecrets ||
    extractSecrets(options, {}, { outsideValues: [] }).variables.length > 0 ||
    maskerOf(given).known(plain) !== plain;
  const text = isPrivate ? JSON.stringify({ sealed: seal(plain, cacheDirectory()) }) : plain;
  for (let number = 1; ; number++) {
    const key = createHash('sha256')
      .update(`${optionsHash(given)} ${number}`)
      .digest('hex')
      .slice(0, 8);
    const path = pathOf(key);
    mkdirSync(dirname(path), { recursive: true });
    try {
      writeFileSync(path, text, { mode: 0o600, flag: holdsSameCheck(path, given) ? 'w' : 'wx' });
      return { key, path, hasSecrets };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

export function savedOptions(token: string): ServiceCheck | undefined {
  const path = pathOf(parseToken(token).hash);
  return existsSync(path) ? optionsAt(path) : undefined;
}

function optionsAt(path: string): ServiceCheck {
  const saved = readJson('--replay', path);
  if (!isJsonObject(saved)) throw new UsageError(`--replay ${path}: expected the options of a check`);
  return typeof saved.sealed === 'string'
    ? JSON.parse(unseal(saved.sealed, cacheDirectory()))
    : (saved as ServiceCheck);
}

function holdsSameCheck(path: string, options: ServiceCheck): boolean {
  // The file may be missing, or another check may be writing it.
  return attempt(() => withoutSecrets(optionsAt(path)) === withoutSecrets(options)) ?? false;
}

function withoutSecrets(given: ServiceCheck): string {
  const { secrets = [], ...options } = extractSecrets(given).options;
  return JSON.stringify(options).replace(REFERENCE, (whole, name: string) => (secrets.includes(name) ? '' : whole));
}

function pathOf(key: string): string {
  return join(cacheDirectory(), `check-${key}.json`);
}
