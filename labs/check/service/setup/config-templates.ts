/** Reads the config files of `--template`, for a service that takes its addresses from a file. */

import { basename, resolve } from 'node:path';
import { readNamedText } from '../discovery/text-file.ts';
import { uses } from '../rig/environment.ts';
import type { Service } from '../rig/setup.ts';
import { fail } from './option-types.ts';

/** Only a service that is told its `{dir}` can find the copies, so the others get none. */
export function withTemplates(services: Service[], paths: readonly string[], cwd: string): Service[] {
  if (paths.length === 0) return services;
  const templates = new Map<string, string>();
  for (const path of paths) {
    const file = resolve(cwd, path);
    if (templates.has(basename(file))) fail(`--template ${path}: another template has the name ${basename(file)}`);
    templates.set(basename(file), readNamedText(`--template ${path}`, file));
  }
  if (!services.some((service) => uses('dir', service))) {
    fail(`--template ${paths[0]}: the service is not told where its copy is. Pass {dir}/${basename(paths[0]!)} to it.`);
  }
  return services.map((each) => (uses('dir', each) ? { ...each, templates: Object.fromEntries(templates) } : each));
}
