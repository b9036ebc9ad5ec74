/**
 * Replaces `${NAME}` in the options by an environment variable, or else by the value in the service's configuration.
 *
 * Invariant: only the names in `secrets` are replaced. Any other `${…}` is text for a shell or for the service.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { classify, named } from './classify.ts';
import { settingsInFiles, type Variable, valuesInCompose } from './configured.ts';
import { mapTexts } from './option-texts.ts';

export const REFERENCE = /\$\{([A-Za-z_]\w*)\}/g;
export const VARIABLE_NAME = /^[A-Za-z_]\w*$/;

/** @throws CheckSetupError if a variable that the options refer to is not set. */
export function resolveSecrets(options: ServiceCheck, env: NodeJS.ProcessEnv = process.env): ServiceCheck {
  const { secrets = [] } = options;
  if (!secrets.every((name) => VARIABLE_NAME.test(name)))
    throw new CheckSetupError('Option "secrets": expected the names of environment variables, such as DB_PASSWORD');
  const unset = new Map<string, string>();
  const problems: string[] = [];
  const fallbacks = secrets.every((name) => env[name] !== undefined) ? {} : fallbacksFor(options, env, problems);
  const forShell: Record<string, string> = {};
  const resolved = mapTexts(options, (text, { kind, path }) =>
    text.replace(REFERENCE, (reference, name: string, at: number) => {
      if (!secrets.includes(name)) {
        if (kind === 'address' && reference === text)
          throw new CheckSetupError(
            `${path.join('.')}: to read ${name} from the environment, add "secrets: [${name}]" to the config file.`,
          );
        return reference;
      }
      const value = env[name] ?? fallbacks[name];
      if (value === undefined) unset.set(name, path.join('.'));
      else if (kind === 'shell' && env[name] === undefined) forShell[name] = value;
      // A shell expands the variable itself, and does not run its value.
      if (value === undefined || (kind === 'shell' && reference !== text)) return reference;
      const inUrl = escaped(value, text.slice(0, at), text.slice(at + reference.length));
      return path[0] === 'message' || path[0] === 'properties' ? inMessage(inUrl, text.slice(0, at)) : inUrl;
    }),
  );
  if (unset.size > 0)
    throw new CheckSetupError(
      [...unset]
        .map(([name, path]) => `The environment variable ${name} is not set. ${path} refers to it.`)
        .concat(problems)
        .join('\n'),
    );
  if (secrets.length === 0) return options;
  return { ...resolved, ...(Object.keys(forShell).length > 0 && { env: { ...forShell, ...resolved.env } }), secrets };
}

/**
 * The values for the references that the environment does not have. They stay where `--init` found them.
 * @param problems Gets the reason why a source cannot be read. It matters only if a variable is missing.
 */
export function fallbacksFor(
  options: ServiceCheck,
  env: NodeJS.ProcessEnv,
  problems: string[] = [],
): Record<string, string> {
  const variables = [valuesInCompose, settingsInFiles].flatMap((read): Variable[] => {
    try {
      return read({ ...options, env: {} }, env);
    } catch (error) {
      if (!(error instanceof CheckSetupError)) throw error;
      problems.push(error.message);
      return [];
    }
  });
  return fallbacksOf(variables);
}

/** Escapes what would end a JSON string. A value that is already escaped stays as it is. */
function inMessage(value: string, before: string): string {
  const isInString = /^\s*(\[|\{\s*")/.test(before) && before.replace(/\\./g, '').split('"').length % 2 === 0;
  if (!isInString || attempt(() => JSON.parse(`"${value}"`)) !== undefined) return value;
  const once = (text: string): string => JSON.stringify(text).slice(1, -1);
  // JSON inside a string.
  return /[:,[] ?\\"$/.test(before) ? once(once(value)) : once(value);
}

/** Encodes what would end a password in a URL. One that is already encoded stays as it is. */
function escaped(value: string, before: string, after: string): string {
  // go-sql-driver's `user:password@tcp(host)` is not decoded.
  const isUserInfo = /:\/\/[^\s/;]*:$/.test(before) && /^@(?!\w*\()/.test(after);
  if (isUserInfo) return value.replace(/[\s@/?#[\]\\]|%(?![\da-f]{2})/gi, encodeURIComponent);
  return /:\/\/\S*[?&]\w+=$/.test(before) ? value.replaceAll('&', '%26') : value;
}

/**
 * Each variable under its own name. The password in `DATABASE_URL` is also `DATABASE_URL_PASSWORD`, and a further
 * secret in it is `DATABASE_URL_PASSWORD_2`.
 */
function fallbacksOf(variables: readonly Variable[]): Record<string, string> {
  const whole = variables.map(([name, value]): Variable => [name.replace(/\W/g, '_'), value]);
  const parts = whole.flatMap(([name, value]) =>
    classify(value, named(name))
      .secrets.map((span) => value.slice(...span))
      .filter((part) => part !== value)
      .map((part, at): Variable => [`${name}_PASSWORD${at === 0 ? '' : `_${at + 1}`}`, part]),
  );
  const all = [...whole, ...parts];
  return Object.fromEntries(all.filter(([name], at) => all.findIndex(([other]) => other === name) === at));
}
