/** Keeps a replay isolated if its token's check or the service's config file is. Only `--isolate false` overrides that. */
import { resolve } from 'node:path';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { allowedTexts } from '../check/service/isolation/allowed.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { checkTypes } from '../check/service/setup/option-types.ts';
import { savedOptions } from './check-cache.ts';
import { existingConfig, fileOptions } from './check-file.ts';

/**
 * For the options of a token. The config files are those of the current directory and of the service's.
 * @throws UsageError if a config file cannot be read, because it may ask for isolation.
 */
export function withIsolationOfFiles(saved: ServiceCheck): ServiceCheck {
  const paths = [...new Set(['.', saved.cwd ?? '.'].flatMap((each) => existingConfig(resolve(each)) ?? []))];
  return paths.reduce((options, path) => safer(options, fileOptions(path), path), saved);
}

/** For options that are given again. They are also the way to replay a token whose own options cannot be read. */
export function withIsolationOfToken(given: ServiceCheck, token: string): ServiceCheck {
  const saved = attempt(() => savedOptions(token)) ?? {};
  return safer(given, choosesIsolation(given) ? { ...saved, allow: given.allow } : saved, 'the check of this token');
}

function safer(options: ServiceCheck, { isolate, allow }: ServiceCheck, source: string): ServiceCheck {
  if (!choosesIsolation({ isolate, allow })) return options;
  checkTypes({ isolate, allow }, true);
  if (!choosesIsolation(options)) {
    if (options.isolate === false)
      note(`mqlab: this replay is isolated, like ${source}. To turn that off, add --isolate false.`);
    return { ...options, isolate, ...(allow && { allow }) };
  }
  const [own, others] = [allowedTexts(options), allowedTexts({ allow })];
  const dropped = own.filter((each) => !others.includes(each));
  for (const each of dropped) note(`mqlab: ${source} does not allow ${each}. To reach it, add --allow ${each}.`);
  return {
    ...options,
    isolate: options.isolate === 'auto' ? isolate : options.isolate,
    ...(dropped.length > 0 && { allow: own.filter((each) => others.includes(each)) }),
  };
}

/** The default is no choice, so it does not override an `isolate: false` or an `allow` elsewhere. */
function choosesIsolation({ isolate, allow }: ServiceCheck): boolean {
  return isolate === undefined ? allow !== undefined : isolate !== false;
}
